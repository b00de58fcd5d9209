import { expect, test } from "vitest";
import { type Poll, summarize as summarizeAll, type View, viewsFromOne } from "./summary";

const view = (self: string, leader: string | null, term: number, reaches = "n1 n2 n3", nodes: Record<string, object> = {}): View => ({
  node_id: self,
  leader_id: leader,
  term,
  nodes: ["n1", "n2", "n3"].map((id) => ({ id, voter: true, reachable: reaches.includes(id), last_contact_ms: 300, seq: 100, ...nodes[id] })),
  elections: [],
});
const up = (view: View): Poll => ({ view, at: 5000, answers: true });
const down = (view?: View): Poll => ({ view, at: view ? 4000 : 0, answers: false });
const summarize = (polls: Poll[], away = "") => summarizeAll(new Map(polls.map((poll, i) => [`n${i + 1}`, poll])), new Set([away]));
const iso = (ms: number) => new Date(ms).toISOString();

test("a cluster in which all nodes answer and agree is healthy", () => {
  const s = summarize([up(view("n1", "n1", 7)), up(view("n2", "n1", 7)), up(view("n3", "n1", 7))]);
  expect([s.verdict, s.leader, s.canLose, s.members.map((m) => m.up)]).toEqual(["healthy", "n1", 1, [true, true, true]]);
});

test("after the leader fails there is none until a node names itself", () => {
  const s = summarize([down(view("n1", "n1", 7)), up(view("n2", null, 8, "n3")), up(view("n3", "n1", 7, "n2"))]);
  expect([s.verdict, s.leader]).toEqual(["electing", ""]);
  expect(s.members[0]).toMatchObject({ id: "n1", seq: 100, up: false, term: 7, heard: 4700 });
});

test("a node that the demo has killed is down at once", () => {
  const s = summarize([up(view("n1", "n1", 7)), up(view("n2", "n1", 7)), up(view("n3", "n1", 7))], "n3");
  expect([s.verdict, s.leader, s.canLose]).toEqual(["fragile", "n1", 0]);
});

test("a node that only the page cannot reach is up, unless it has just been replaced", () => {
  const others = (elections) => [up({ ...view("n2", "n2", 8), elections }), up(view("n3", "n2", 8))];
  expect(summarize([down(view("n1", "n1", 7)), ...others([])]).verdict).toBe("healthy");
  const replaced = (called) => [{ term: 8, leader: "n2", former: "n1", called_at: iso(called), at: iso(called + 10), leaderless_ms: 50 }];
  expect(summarize([down(view("n1", "n1", 7)), ...others(replaced(4900))]).verdict).toBe("fragile");
  expect(summarize([down(view("n1", "n1", 7)), ...others(replaced(1000))]).verdict).toBe("healthy");
});

test("a node that answers but is stalled is named: damage first, and then the leader", () => {
  const named = (nodes) => summarize(["n1", "n2", "n3"].map((id) => up(view(id, "n2", 8, undefined, nodes))));
  expect(named({ n1: { stall: "disk" } })).toMatchObject({ verdict: "stalled", stalled: { id: "n1", stall: "disk" } });
  expect(named({ n1: { stall: "disk" }, n2: { stall: "undecided" } }).stalled?.id).toBe("n2");
  expect(named({ n2: { stall: "undecided" }, n3: { damaged: true } })).toMatchObject({ verdict: "stalled", stalled: { id: "n3" } });
});

test("an election has the times of its winner", () => {
  const thawed = { term: 8, leader: "n2", former: "n1", at: iso(7257), leaderless_ms: 6257 };
  const won = { ...thawed, called_at: iso(1550), at: iso(1566), leaderless_ms: 566 };
  const s = summarize([thawed, won, thawed].map((e, i) => up({ ...view(`n${i + 1}`, "n2", 8), elections: [e] })));
  expect(s.elections).toEqual([{ term: 8, leader: "n2", former: "n1", lost: 1000, called: 1550, at: 1566, seen: NaN }]);
});

test("a leader of an earlier term is ignored", () => {
  expect(summarize([up(view("n1", "n1", 7)), up(view("n2", "n2", 8)), up(view("n3", "n2", 8))]).leader).toBe("n2");
});

test("a minority of nodes is stopped and has no leader, and no node at all is unreachable", () => {
  const one = summarize([down(view("n1", "n1", 7)), down(), up(view("n3", "n3", 7, ""))]);
  expect([one.verdict, one.leader, one.members.map((m) => m.up)]).toEqual(["stopped", "", [false, false, true]]);
  expect(summarize([down(view("n1", "n1", 7))]).verdict).toBe("unreachable");
});

test("without a front the views come from one node", () => {
  const views = viewsFromOne(view("n1", "n2", 7, "n2")); // a node may not count itself as reachable
  expect(views.map(([id, v]) => [id, v?.node_id])).toEqual([["n1", "n1"], ["n2", "n2"], ["n3", undefined]]);
  const s = summarize(views.map(([, v]) => (v ? up(v) : down())));
  expect([s.verdict, s.leader, s.members.map((m) => m.up)]).toEqual(["fragile", "n2", [true, true, false]]);
  const later = summarize([up(view("n1", "n1", 8, "")), down(views[1][1]), down()]);
  expect(later.members.map((m) => m.term)).toEqual([8, 0, 0]); // n2 has never named its own
});

test("a node that is down comes back only with a newer contact", () => {
  const polls = (third: Poll) => new Map([["n1", down()], ["n2", up(view("n2", "n2", 8, "n2 n3"))], ["n3", third]]);
  const last = summarizeAll(polls(down()), new Set());
  const isUp = (at: number) => summarizeAll(polls({ ...up(view("n3", "n2", 8)), at }), new Set(), last).members[0].up;
  expect([last.members[0].up, isUp(4500), isUp(5200), isUp(5400)]).toEqual([false, false, false, true]);
});

test.each([
  ["blocked_to", ["n2", "n1"]],
  ["blocked_from", ["n1", "n2"]],
  ["key", undefined],
])("the refusal %s names the blocked connection %s", (cause, link) => {
  const refusing = { ...view("n2", "n2", 7), refusals: [{ node_id: "n1", cause }] };
  expect(summarize([down(), up(refusing), down()]).blocked).toEqual(link);
});

test("a node with another history is named with the node that refuses it", () => {
  const refusing = { ...view("n2", "n2", 7), refusals: [{ node_id: "n1", cause: "history" }] };
  expect(summarize([down(), up(refusing), down()]).diverged).toEqual(["n1", "n2"]);
});

test("a leader trails its followers only if it is stalled", () => {
  const lagOfLeader = (n1) => summarize([down(), up(view("n2", "n1", 7, "n1 n3", { n1 })), up(view("n3", "n1", 7, "n1 n2", { n1 }))]).members[0].lag;
  expect([lagOfLeader({ lag: 4 }), lagOfLeader({ lag: 4, stall: "disk" })]).toEqual([0, 4]);
});
