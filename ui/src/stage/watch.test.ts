import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { Faults } from "./faults";
import { failoverOf } from "./scene";
import { summarize } from "./summary";
import { Watch } from "./watch";

const ids = ["n1", "n2", "n3"];
const iso = (ms) => new Date(ms).toISOString();
const killed = 10_000;
const first = { term: 2, leader: "n1", called_at: iso(990), at: iso(1000), leaderless_ms: 700 };
const second = { term: 3, leader: "n2", former: "n1", called_at: iso(10_041), at: iso(10_057), leaderless_ms: 87 };

beforeEach(() => vi.useFakeTimers({ now: 5000 }));
afterEach(() => vi.useRealTimers());

/** viewOf returns the present view of a node in a cluster whose leader n1 is killed. A dead node has no view. */
function viewOf(self, slow = 0) {
  const now = Date.now();
  if (self === "n1" && now >= killed) return undefined;
  const elections = now >= Date.parse(second.at) ? [second, first] : [first];
  const nodes = ids.map((id) => {
    const age = 100 + (id === "n1" ? Math.max(0, now - killed) : 0);
    return { id, voter: true, reachable: age < 2000, last_contact_ms: age, seq: 1, started_at: iso(0) };
  });
  return { node_id: self, leader_id: elections[0].leader, term: elections[0].term, now: iso(now - slow), elections, nodes };
}

/** serve answers each request with a view that is made at once, and arrives after a delay. */
function serve(delay, make = viewOf) {
  vi.stubGlobal("fetch", async (path) => {
    const view = make(path.split("/")[2]);
    await new Promise((resolve) => setTimeout(resolve, delay()));
    return { status: view ? 200 : 502, json: async () => view };
  });
}

test.each([0, 400, 2400])("a dead leader has one fault and its election when responses are up to %i ms late", async (late) => {
  for (let seed = 1; seed <= 30; seed++) {
    vi.clearAllTimers();
    vi.setSystemTime(5000);
    let random = seed;
    const delay = () => {
      random = (random * 48_271) % 2_147_483_647;
      return random % 2 ? random % (late + 1) : 0;
    };
    serve(delay);

    const faults = new Faults();
    let scene;
    const watch = new Watch(ids, Date.now, () => {
      if (!watch.isReady(new Set())) return;
      const summary = summarize(watch.polls, new Set(), scene?.summary);
      scene = { summary, faults: faults.update(summary, [], Date.now()) };
    });
    setInterval(() => watch.tick(() => 1000), 100);
    setInterval(() => {
      const view = viewOf(ids[seed % 3]);
      if (view) setTimeout(() => watch.receive(view), 2 * delay());
    }, 700);
    await vi.advanceTimersByTimeAsync(20_000);

    expect(scene.faults, `seed ${seed}`).toEqual([{ node: "n1", kind: "silent", at: 9970, until: Infinity }]);
    expect(failoverOf(scene), `seed ${seed}`).toMatchObject({ lost: 9970, election: { term: 3, at: 10_057 } });
  }
}, 30_000);

/** poll requests all views once, and waits for the responses. */
async function poll(watch, make = viewOf) {
  serve(() => 400, make);
  watch.tick(() => 0);
  await vi.advanceTimersByTimeAsync(400);
}

test.each([0, 7000])("a view is dated when it was made, and an older one is dropped: the node's clock is %i ms slow", async (slow) => {
  const watch = new Watch(ids, Date.now, vi.fn());
  await poll(watch, (id) => viewOf(id, slow));
  expect(watch.polls.get("n2").at).toBe(5000);

  const older = viewOf("n2", slow);
  vi.advanceTimersByTime(100);
  const newer = viewOf("n2", slow);
  vi.advanceTimersByTime(900);
  watch.receive(newer);
  watch.receive(older);
  expect(watch.polls.get("n2")).toEqual({ view: newer, at: 5500, answers: true });
});

test("a frame from before a failure does not bring the node back", async () => {
  const watch = new Watch(ids, Date.now, vi.fn());
  const frame = viewOf("n1");
  await poll(watch, () => undefined);
  watch.receive(frame);
  expect(watch.polls.get("n1").answers).toBe(false);
  watch.receive(viewOf("n1"));
  expect(watch.polls.get("n1").answers).toBe(true);
});

test("views are accepted after the clock is set back", async () => {
  const watch = new Watch(ids, Date.now, vi.fn());
  await poll(watch);
  vi.setSystemTime(2000);
  await poll(watch);
  expect(watch.polls.get("n2").at).toBe(2000);
});
