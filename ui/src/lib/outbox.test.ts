import { beforeEach, expect, test } from "vitest";
import { type Body, type CheckIn, outcome, Outbox, type Store } from "./outbox";

const body: Body = { type: "in", client_time: "2026-11-23T06:58:13.902Z" };

/** Disk stands for the disk of a phone: it outlives the page, and every write is a copy. */
class Disk implements Store {
  rows = new Map<string, string>();
  async all() {
    return [...this.rows.values()].map((row) => JSON.parse(row) as CheckIn);
  }
  async put(checkIn: CheckIn) {
    this.rows.set(checkIn.key, JSON.stringify(checkIn));
  }
  async remove(key: string) {
    this.rows.delete(key);
  }
}

type Reply = { status: number; retryAfter?: number; answer?: unknown } | "lost" | Error;

let disk: Disk;
let sent: CheckIn[];
let replies: Array<Reply | Promise<Reply>>;
let timers: Array<() => void>;
let recoveries: Array<(node: string) => void>;
let states: string[];
let stored: boolean; // whether each check-in was on disk when it was sent

function page(later = 0, seemsOffline = false, school?: string): Outbox {
  return new Outbox(
    {
      store: disk,
      send: async (checkIn) => {
        stored &&= disk.rows.has(checkIn.key);
        sent.push(structuredClone(checkIn));
        const reply = await (replies.shift() ?? "lost");
        if (reply === "lost") return undefined;
        if (reply instanceof Error) throw reply;
        return { retryAfter: 0, answer: undefined, ...reply };
      },
      recover: () => new Promise((done) => recoveries.push(done)),
      now: () => Date.UTC(2026, 10, 23) + later + sent.length,
      seemsOffline: () => seemsOffline,
      school: () => school,
      random: () => 0.5,
      changed: (checkIn) => states.push(checkIn.state),
      failed: (error) => states.push(String(error)),
      later: (_, work) => timers.push(work),
    },
    7,
  );
}

async function settled(): Promise<void> {
  for (let i = 0; i < 50; i++) await Promise.resolve();
}

beforeEach(() => {
  disk = new Disk();
  recoveries = [];
  [sent, replies, timers, states, stored] = [[], [], [], [], true];
});

test("a check-in is stored before it is sent, and deleted when it is decided", async () => {
  replies = [{ status: 201 }];
  await page().add(body);
  await settled();
  expect(stored).toBe(true);
  expect(states).toEqual(["waiting", "decided"]);
  expect(disk.rows.size).toBe(0);
});

test.each([["own", 0], [undefined, 1]])("of a check-in for the school %s, another school gets %d", async (school, count) => {
  await page(0, false, school).add(body);
  await settled();
  sent = [];
  await page(0, false, "other").drain();
  expect(sent).toHaveLength(count);
  await page(0, false, "own").drain();
  expect(sent).toHaveLength(count + 1);
});

test("repeated check-ins while one is waiting are one key and one body", async () => {
  const box = page();
  const keys = new Set<string>();
  for (let i = 0; i < 10; i++) keys.add((await box.add({ ...body, client_time: `${i}` })).key);
  await settled();
  expect(keys.size).toBe(1);
  replies = [{ status: 201 }];
  timers.forEach((timer) => timer());
  await settled();
  expect(new Set(sent.map((checkIn) => checkIn.body.client_time))).toEqual(new Set(["0"]));
});

test("the next page sends what a closed page left, with the same key and body", async () => {
  const { key } = await page().add(body);
  await settled();
  replies = [{ status: 503, retryAfter: 1 }, { status: 201 }];
  const next = page();
  await next.drain();
  await settled();
  timers.pop()?.();
  await settled();
  expect(sent.map((checkIn) => checkIn.key)).toEqual([key, key, key]);
  expect(sent.every((checkIn) => JSON.stringify(checkIn.body) === JSON.stringify(body))).toBe(true);
  expect(disk.rows.size).toBe(0);
});

test("a recorded check-in is kept until the stream reports its decision", async () => {
  replies = [{ status: 202, answer: { status: "queued" } }];
  const box = page();
  const { key } = await box.add(body);
  await settled();
  expect(states).toEqual(["waiting", "recorded"]);
  await box.settle(key, { status: "accepted" });
  expect(disk.rows.size).toBe(0);
  expect(states.at(-1)).toBe("decided");
});

test("a review is a decision", async () => {
  replies = [{ status: 202, answer: { status: "review" } }];
  await page().add(body);
  await settled();
  expect(states.at(-1)).toBe("decided");
});

test("a refused check-in is kept, and does not delay others", async () => {
  replies = [{ status: 403 }, { status: 201 }];
  const box = page();
  const { key } = await box.add(body);
  await settled();
  await box.add({ ...body, type: "out" });
  await settled();
  expect([...disk.rows.keys()]).toEqual([key]);
});

test("check-ins of another user of the phone are not sent", async () => {
  await disk.put({ key: "k", owner: 8, body, madeAt: 0, tries: 0, state: "waiting", status: 0 });
  await page().drain();
  expect(sent).toEqual([]);
  expect(disk.rows.size).toBe(1);
});

test("the status of a response decides whether a check-in is sent again", () => {
  for (const status of [201, 409, 422]) expect(outcome(status)).toBe("decided");
  for (const status of [0, 302, 401, 408, 429, 500, 502, 503, 504]) expect(outcome(status)).toBe("later");
  for (const status of [400, 403, 404, 413, 415]) expect(outcome(status)).toBe("refused");
  expect(outcome(202)).toBe("recorded");
});

test("a check-in that has waited is sent as offline, beside a later one of the same type", async () => {
  await page().add(body);
  await settled();
  replies = [{ status: 202, answer: { status: "review" } }, { status: 201 }];
  await page(6 * 3_600_000).add(body);
  await settled();
  expect(sent.map((c) => c.body.offline)).toEqual([undefined, true, undefined]);
  expect(new Set(sent.map((c) => c.key)).size).toBe(2);
});

test("a check-in whose response was lost long ago gets its first decision", async () => {
  await page().add(body);
  await settled();
  replies = [{ status: 422, answer: { code: "key_reused" } }, { status: 201 }];
  await page(60_000).drain();
  expect(sent.map((c) => c.body.offline)).toEqual([undefined, true, false]);
  expect(states).toEqual(["waiting", "decided"]);
});

test("each card waits for itself, and all share one retry", async () => {
  const box = page();
  for (const card of ["1", "2", "1"]) {
    await box.add({ ...body, card });
    await settled();
  }
  expect([disk.rows.size, timers.length]).toEqual([2, 1]);
});

test("cards that wait on a node do not delay a new one", async () => {
  const box = page();
  replies = Array(20).fill({ status: 202 });
  for (const card of ["1", "2", "3"]) {
    await box.add({ ...body, card });
    await settled();
  }
  expect(sent.map((c) => c.body.card)).toEqual(["1", "2", "1", "3", "1"]);
  replies = Array(3).fill({ status: 201 });
  timers.forEach((timer) => timer());
  await settled();
  expect(disk.rows.size).toBe(0);
});

test("an error of the script is reported, unlike a lost network, and the check-in is tried again", async () => {
  replies = ["lost", new TypeError("x is not a function"), { status: 201 }];
  await page().add(body);
  for (let i = 0; i < 2; i++) {
    await settled();
    timers.shift()?.();
  }
  await settled();
  expect(states).toEqual(["waiting", "TypeError: x is not a function", "decided"]);
});

test("a waiting check-in is sent although the disk has become full", async () => {
  await page().add(body);
  await settled();
  disk.put = () => Promise.reject(new Error("full"));
  replies = [{ status: 201 }];
  await page().drain();
  expect(states).toEqual(["waiting", "decided"]);
});

test.each<[string, boolean, Reply, Array<boolean | undefined>]>([
  ["is delivered without a network", true, { status: 201 }, [undefined]],
  ["is queued without a network", true, { status: 202 }, [undefined, undefined]],
  ["fails without a network", true, "lost", [undefined, true]],
  ["fails briefly with a network", false, "lost", [undefined, undefined]],
])("the offline mark of a check-in that %s", async (_, seemsOffline, reply, marks) => {
  replies = [reply];
  await page(0, seemsOffline).add(body);
  await settled();
  await page().drain();
  expect(sent.map((c) => c.body.offline)).toEqual(marks);
});

test("a queued check-in is known as such after a reload", async () => {
  replies = [{ status: 202 }];
  await page().add(body);
  await settled();
  await page().drain();
  expect(sent.map((c) => c.wasQueued)).toEqual([undefined, true]);
});

test("a page sends the check-ins of a frozen page, which only repeats them when it wakes up", async () => {
  let wake = (_: Reply): void => undefined;
  replies = [new Promise((done) => (wake = done)), ...Array(4).fill({ status: 201 })];
  const frozen = page();
  const keys = [(await frozen.add({ ...body, card: "1" })).key, (await frozen.add({ ...body, card: "2" })).key];
  await settled();
  await page().drain();
  expect([sent.slice(1).map((c) => c.key), disk.rows.size]).toEqual([keys, 0]);

  wake("lost");
  await settled();
  expect([sent.slice(3).map((c) => c.key), disk.rows.size]).toEqual([keys, 0]);
  expect(await frozen.undecided()).toEqual([]);
});

test.each(["made", "repeated"])("a page gets the decision of a check-in that it has %s and another page has sent", async (how) => {
  const visible = page();
  if (how === "repeated") await page().add(body);
  await visible.add(body);
  await settled();
  replies = [{ status: 201 }, { status: 201 }];
  await page().drain();
  states = [];
  await visible.drain();
  expect(states).toEqual(["decided"]);
});

test("a page gets the decision of a check-in that another page has sent as offline", async () => {
  replies = [{ status: 422, answer: { code: "key_reused" } }, { status: 202, answer: { status: "review" } }];
  const checkIn = await page().add(body);
  await settled();
  expect(sent.map((c) => c.body.offline)).toEqual([undefined, true]);
  expect(checkIn.answer).toEqual({ status: "review" });
});

test("a queued check-in is sent again as soon as a node is ready, but only once", async () => {
  replies = [{ status: 202 }, { status: 202 }];
  await page().add(body);
  await settled();
  expect([sent.length, recoveries.length]).toEqual([1, 1]);
  recoveries[0]!("n2");
  await settled();
  expect([sent.length, recoveries.length]).toEqual([2, 1]);
});
