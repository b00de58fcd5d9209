import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { accountOf, type Directory, homeOf, localURL } from "./directory";
import { Failover } from "./failover";
import { later } from "./timeout";

/** Behaviour is how a server responds: after some milliseconds, with a status for probes and one for other requests. */
type Behaviour = "dead" | { ms?: number; probeMs?: number; status?: number; probe?: number; isProxy?: boolean };

const frozen: Behaviour = { ms: 60_000, probeMs: 60_000 };
const cutOff: Behaviour = { ms: 2500, status: 202, probe: 503 };
const leaderless: Behaviour = { status: 202, probe: 503 };
const three: Directory = {
  servers: [{ name: "n1", url: "https://n1" }, { name: "n2", url: "" }, { name: "n3", url: "https://n3" }],
  origin_tag: "T", token: "secret", lang: "id",
};

let servers: Record<string, Behaviour>;
let requests: Array<{ at: number; node: string; url: string; headers: Headers; isProbe: boolean }>;
let events: string[];

beforeEach(() => {
  vi.useFakeTimers({ now: 0 });
  [servers, requests, events] = [{}, [], []];
});
afterEach(() => vi.useRealTimers());

function serve(url: string, { headers, signal }: RequestInit): Promise<Response> {
  const node = /^(?:https:\/\/|\/n\/)(n\d)/.exec(url)?.[1] ?? "n2";
  const isProbe = url.includes("/readyz");
  requests.push({ at: Date.now(), node, url, headers: headers as Headers, isProbe });
  const server = servers[node] ?? {};
  if (server === "dead") return Promise.reject(new TypeError("Failed to fetch"));
  const init = { status: isProbe ? (server.probe ?? 200) : (server.status ?? 201), headers: server.isProxy ? {} : { "X-Hadir-Node": node } };
  return new Promise((resolve, reject) => {
    setTimeout(resolve, (isProbe ? server.probeMs : server.ms) ?? 10, new Response(null, init));
    signal?.addEventListener("abort", () => reject(new DOMException("", "AbortError")));
  });
}

function page(directory = three, home = ""): Failover {
  const stranded = (is: boolean): unknown => is && events.push("stranded");
  const failover = new Failover({ fetch: serve, later, now: Date.now, moved: () => events.push("moved"), stranded }, home);
  failover.learn(directory);
  return failover;
}

/** post returns the status of a request, the node that has sent it, and when. */
async function post(failover: Failover): Promise<string> {
  const start = Date.now();
  const result = failover.ask("/checkins", { method: "POST" }).then(
    (response) => `${response.status} from ${response.headers.get("X-Hadir-Node")} after ${Date.now() - start}`,
    (error: Error) => error.name,
  );
  await vi.advanceTimersByTimeAsync(20_000);
  return result;
}

const sent = (): string[] => requests.filter(({ isProbe }) => !isProbe).map(({ node }) => node);

test("a healthy server gets one request, and no credential but its cookie", async () => {
  expect(await post(page())).toBe("201 from n2 after 10");
  expect(requests.map(({ url, headers }) => [url, [...headers]])).toEqual([["/checkins", []]]);
});

test.each([
  ["dead", "dead", 10],
  ["frozen", frozen, 920],
  ["cut off", cutOff, 630],
  ["failing", { status: 503 }, 20],
  ["replaced by a proxy", { status: 200, isProxy: true }, 20],
] as const)("the next server takes the requests of one that is %s", async (_, behaviour, ms) => {
  servers = { n2: behaviour };
  const failover = page();
  expect(await post(failover)).toBe(`201 from n3 after ${ms}`);
  expect(await post(failover)).toBe("201 from n3 after 10");
  expect([sent(), events]).toEqual([["n2", "n3", "n3"], ["moved"]]);
});

test("another origin gets the tag, and the token unless it is probed", async () => {
  servers = { n2: frozen };
  const failover = page();
  await post(failover);
  expect(requests.filter(({ node }) => node === "n3").map(({ url, headers }) => [url, Object.fromEntries(headers)])).toEqual([
    ["https://n3/readyz?decide&failover=T", {}],
    ["https://n3/checkins?failover=T", { authorization: "Bearer secret", "accept-language": "id" }],
  ]);
  expect(failover.socket("/stream?a=b")).toEqual(["https://n3/stream?a=b&failover=T", ["hadir-failover", "secret"]]);
});

test("a busy cluster and a weak signal get no copy", async () => {
  servers = { n2: { ms: 2000 } };
  expect(await post(page())).toBe("201 from n2 after 2000");
  const weak = { ms: 2000, probeMs: 900 };
  servers = { n1: weak, n2: weak, n3: weak };
  expect(await post(page())).toBe("201 from n2 after 2000");
  expect([sent(), events]).toEqual([["n2", "n2"], []]);
});

test("a weak signal causes one search, and a page is quick again once the signal is", async () => {
  const weak = { ms: 900, probeMs: 900 };
  servers = { n1: weak, n2: weak, n3: weak };
  const failover = page();
  for (let i = 0; i < 10; i++) await post(failover);
  expect(requests.filter(({ isProbe }) => isProbe).length).toBe(3);
  servers = {};
  await post(failover);
  servers = { n2: frozen };
  expect(await post(failover)).toBe("201 from n3 after 920");
});

test("the last server that lives queues the check-in", async () => {
  servers = { n1: leaderless, n2: frozen, n3: frozen };
  expect(await post(page())).toBe("202 from n1 after 1910");
});

test("a refusal is final, but not the 401 of another origin", async () => {
  servers = { n2: { status: 429 } };
  expect(await post(page())).toBe("429 from n2 after 10");
  servers = { n2: { status: 401 } };
  expect(await post(page())).toBe("401 from n2 after 10");
  servers = { n1: { status: 401 }, n2: "dead", n3: { status: 401 } };
  expect(await post(page())).toBe("TypeError");
});

test("if all servers fail, the first node's error is returned and nothing moves", async () => {
  servers = { n1: { status: 500 }, n2: { status: 502, isProxy: true }, n3: { status: 503 } };
  expect(await post(page())).toBe("503 from n3 after 30");
  expect(events).toEqual([]);
});

test("a change that fails after its page was frozen goes to no other server", async () => {
  const fetch = vi.fn(async () => {
    vi.setSystemTime(60_000);
    throw new TypeError("Load failed");
  });
  const failover = new Failover({ fetch, later, now: Date.now });
  failover.learn(three);
  expect([await post(failover), fetch.mock.calls.length]).toEqual(["TypeError", 1]);
});

test("a page is stranded from its second failure on", async () => {
  servers = { n1: "dead", n2: "dead", n3: "dead" };
  const failover = page();
  expect([await post(failover), events.length]).toEqual(["TypeError", 0]);
  await post(failover);
  expect(events).toEqual(["stranded"]);
});

test("without a token, and after a removal, an origin gets no request", async () => {
  servers = { n2: "dead" };
  await post(page({ servers: three.servers! }));
  const failover = page();
  failover.learn({ ...three, servers: three.servers!.slice(0, 2) });
  await post(failover);
  expect(sent()).toEqual(["n2", "n2", "n1"]);
});

test("a request waits for a stored directory only if its server fails", async () => {
  const failover: Failover = new Failover({ fetch: serve, later, now: Date.now }, "", new Promise((done) => setTimeout(done, 500)).then(() => failover.learn(three)));
  const first = failover.ask("/today", {}).then(() => Date.now());
  servers = { n2: "dead" };
  expect([await post(failover), await first]).toEqual(["201 from n3 after 510", 10]);
});

test("behind a load balancer, a silent check-in is repeated at most twice, and a read never", async () => {
  servers = { n2: { ms: 10_000 } };
  const failover = page({ is_balanced: true });
  await post(failover);
  expect(requests.filter(({ isProbe }) => !isProbe).map(({ at }) => at)).toEqual([0, 610, 1220]);
  void failover.ask("/today", {});
  await vi.advanceTimersByTimeAsync(20_000);
  expect(sent().length).toBe(4);
});

test("a school with one server gets no extra request", async () => {
  servers = { n2: { ms: 10_000 } };
  await post(page({}));
  expect(requests.length).toBe(1);
});

test("the searches for a ready node are shared, and back off until there is one", async () => {
  servers = { n1: "dead", n2: leaderless, n3: "dead" };
  const failover = page();
  const found = Promise.all([failover.recover(), failover.recover()]);
  await vi.advanceTimersByTimeAsync(50_000);
  expect(requests.filter(({ node }) => node === "n2").map(({ at }) => Math.floor(at / 500) / 2)).toEqual([0, 0.5, 2, 5.5, 13, 28.5, 44.5]);
  servers.n1 = {};
  await vi.advanceTimersByTimeAsync(16_000);
  expect([await found, events]).toEqual([["n1", "n1"], ["moved"]]);
});

test("a page returns to its own server once that is ready, and tells why it had left", async () => {
  servers = { n2: "dead" };
  const failover = page();
  await post(failover);
  expect([failover.detourTo("n3"), failover.detourTo("n2")]).toEqual([{ home: "n2", isHomeSilent: true }, undefined]);
  for (const [behaviour, isAtHome] of [[cutOff, false], [{}, true]] as const) {
    servers = { n2: behaviour };
    await Promise.all([failover.returnHome(), vi.advanceTimersByTimeAsync(100)]);
    expect([failover.isAtHome, failover.detourTo("n3")?.isHomeSilent]).toEqual([isAtHome, false]);
  }
});

test("a page starts at the server that has sent it", async () => {
  const failover = page();
  failover.learn(three, "n1");
  expect(failover.detourTo("n1")).toEqual({ home: "n2", isHomeSilent: true });
  expect(await post(failover)).toBe("201 from n1 after 10");
});

test("a demo's page moves between paths, without a token", async () => {
  const demo = { servers: ["n1", "n10", "n3"].map((name) => ({ name, url: `/n/${name}` })) };
  expect([homeOf(demo, "/n/n10/check-in"), homeOf(demo, "/check-in"), homeOf(three, "/check-in")]).toEqual(["/n/n10", "", ""]);
  servers = { n3: { status: 502, isProxy: true } };
  await post(page(demo, "/n/n3"));
  expect(requests.map(({ url }) => url)).toEqual(["/n/n3/checkins", "/n/n1/checkins"]);
});

test("each kind of device has its own directory", () => {
  expect(["/kiosk", "/gate/offline", "/wall", "/gateway", "/"].map(accountOf)).toEqual(["kiosk", "gate", "wall", "user", "user"]);
});

test("a confirmation opens at the page's own origin", () => {
  vi.stubGlobal("location", { origin: "https://n2" });
  const local = (url: string): string => localURL({ url } as Response);
  expect(local("https://n3/groups/4?did=called&failover=T")).toBe("https://n2/groups/4?did=called");
  expect(local("https://n3/?failover=T")).toBe("https://n2/");
});
