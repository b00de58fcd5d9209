import { expect, test } from "vitest";
import { isCurrent, type Poll, summarize, type View, viewsFromOne } from "./cluster";

const view = (self: string, leader: string | null, term: number, seq: Record<string, number> = {}, can_lose = 1): View => ({
  node_id: self,
  leader_id: leader,
  term,
  can_lose,
  nodes: ["n1", "n2", "n3"].map((id) => ({ id, voter: true, reachable: true, seq: seq[id] ?? 100 })),
  elections: [{ leader: leader ?? "", at: `1970-01-01T00:00:0${term}Z` }, { leader: "n0", at: "1970-01-01T00:00:01Z" }],
});
const up = (v: View): Poll => ({ view: v, answered: 5000, asked: 5000 });
const reaching = (v: View, ...ids: string[]): View => ({ ...v, nodes: v.nodes.map((node) => ({ ...node, reachable: ids.includes(node.id) })) });
const down = (v: View | undefined): Poll => ({ view: v, answered: v ? 4000 : 0, asked: 5000 });

test("a cluster in which all nodes answer and agree is healthy", () => {
  const s = summarize(new Map([["n1", up(view("n1", "n1", 7))], ["n2", up(view("n2", "n1", 7))], ["n3", up(view("n3", "n1", 7, { n3: 99 }))]]));
  expect([s.verdict, s.leader, s.canLose]).toEqual(["healthy", "n1", 1]);
  expect(s.lanes).toEqual([{ id: "n1", seq: 100, up: true }, { id: "n2", seq: 100, up: true }, { id: "n3", seq: 99, up: true }]);
  expect(s.leads).toEqual([{ leader: "n0", at: 1000 }, { leader: "n1", at: 7000 }]);
});

test("after the leader fails there is none until a node names itself", () => {
  const s = summarize(new Map([["n1", down(view("n1", "n1", 7))], ["n2", up(view("n2", null, 8))], ["n3", up(view("n3", "n1", 7))]]));
  expect([s.verdict, s.leader]).toEqual(["electing", ""]);
  expect(s.lanes[0]).toEqual({ id: "n1", seq: 100, up: false });
});

test("a failure is current until its node has started again or another one is down", () => {
  const started = (second: number): View => {
    const v = view("n1", "n3", 8);
    return { ...v, nodes: v.nodes.map((node) => ({ ...node, started_at: `1970-01-01T00:00:0${second}Z` })) };
  };
  const n2 = view("n2", "n3", 8);
  const current = (first: Poll, second: Poll): boolean =>
    isCurrent({ node: "n1", at: 3000 }, new Map([["n1", first], ["n2", second], ["n3", up(view("n3", "n3", 8))]]));
  expect([up(started(1)), down(started(1)), down(undefined)].map((n1) => current(n1, up(n2)))).toEqual([true, true, true]);
  expect([up(started(4)), down(started(4))].map((n1) => current(n1, up(n2)))).toEqual([false, false]);
  expect(current(down(started(1)), down(n2))).toBe(false);
});

test("a cluster that can lose no further node is fragile", () => {
  const s = summarize(new Map([["n1", down(view("n1", "n1", 7))], ["n2", up(view("n2", "n2", 8, {}, 0))], ["n3", up(view("n3", "n2", 8, {}, 0))]]));
  expect([s.verdict, s.leader, s.canLose]).toEqual(["fragile", "n2", 0]);
});

test("a node that answers but is stalled is named, the leader before others", () => {
  const stalled = (self: string, stalls: Record<string, string>): [string, Poll] => {
    const v = view(self, "n2", 8);
    return [self, up({ ...v, nodes: v.nodes.map((node) => ({ ...node, stall: stalls[node.id] ?? "" })) })];
  };
  const one = summarize(new Map([stalled("n1", { n1: "disk" }), stalled("n2", {}), stalled("n3", {})]));
  expect([one.verdict, one.stalled?.id, one.stalled?.stall]).toEqual(["stalled", "n1", "disk"]);
  const two = summarize(new Map([stalled("n1", { n1: "disk" }), stalled("n2", { n2: "undecided" })]));
  expect(two.stalled?.id).toBe("n2");
});

test("a node with damaged data is named, also while it makes progress", () => {
  const v = view("n1", "n2", 8);
  const s = summarize(new Map([["n1", up({ ...v, nodes: v.nodes.map((node) => ({ ...node, damaged: node.id === "n1" })) })], ["n2", up(view("n2", "n2", 8))]]));
  expect([s.verdict, s.stalled?.id, s.stalled?.damaged]).toEqual(["stalled", "n1", true]);
});

test("the terms come from the node that knows most of them", () => {
  const restarted = { ...view("n1", "n2", 8), elections: [{ leader: "n2", at: "1970-01-01T00:00:09Z" }] };
  expect(summarize(new Map([["n1", up(restarted)], ["n2", up(view("n2", "n2", 8))]])).leads).toEqual([{ leader: "n0", at: 1000 }, { leader: "n2", at: 8000 }]);
});

test("a leader of an earlier term is ignored", () => {
  const s = summarize(new Map([["n1", up(view("n1", "n1", 7))], ["n2", up(view("n2", "n2", 8))], ["n3", up(view("n3", "n2", 8))]]));
  expect([s.leader, s.leads.at(-1)?.leader]).toEqual(["n2", "n2"]);
});

test("a minority of nodes is stopped, and no node at all is unreachable", () => {
  const one = summarize(new Map([["n1", down(view("n1", "n1", 7))], ["n2", down(undefined)], ["n3", up(reaching(view("n3", null, 7, {}, 0)))]]));
  expect([one.verdict, one.lanes.filter((lane) => lane.up).length]).toEqual(["stopped", 1]);
  expect(summarize(new Map([["n1", down(view("n1", "n1", 7))]])).verdict).toBe("unreachable");
});

test("a node that only the page cannot reach stops nothing", () => {
  const seen = (leader: string | null) =>
    summarize(new Map([["n1", down(view("n1", "n1", 7))], ["n2", down(view("n2", "n1", 7))], ["n3", up(reaching(view("n3", leader, 8, {}, 0), "n2"))]]));
  expect([seen("n2").verdict, seen("n2").leader, seen(null).verdict]).toEqual(["fragile", "n2", "electing"]);
  expect(seen("n2").lanes.map((lane) => lane.up)).toEqual([false, true, true]);
});

test("without a front the views come from one node", () => {
  const mine = view("n1", "n2", 7);
  mine.nodes = mine.nodes.map((node) => ({ ...node, reachable: node.id === "n2" })); // a node may not count itself as reachable
  const views = viewsFromOne(mine);
  expect(views.map(([id, v]) => [id, v?.node_id])).toEqual([["n1", "n1"], ["n2", "n2"], ["n3", undefined]]);
  const s = summarize(new Map(views.map(([id, v]) => [id, v ? up(v) : down(undefined)])));
  expect([s.verdict, s.leader, s.lanes.map((lane) => lane.up)]).toEqual(["healthy", "n2", [true, true, false]]);
});
