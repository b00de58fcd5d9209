import { expect, test } from "vitest";
import { areEqualAt, historyOf } from "./history";

function node(hashes, more = {}) {
  const seq = Math.max(...Object.keys(hashes).map(Number));
  return { isUp: true, expected: 0, streamed: seq, state: { seq, hashes }, ...more };
}

test.each([
  ["nodes are compared at their newest shared event", [node({ 1: "a", 2: "b" }), node({ 1: "a", 2: "b", 3: "c" })], "same 2, same 2"],
  ["equal event numbers are not enough", [node({ 1: "a", 2: "b" }), node({ 1: "a", 2: "x" })], "different 2, different 2"],
  ["nothing is known without a shared event", [node({ 1: "a" }), node({ 99: "z" })], "unknown 1, unknown 99"],
  ["a dead node confirms nothing", [node({ 1: "a" }), node({ 1: "a" }, { isUp: false })], "unknown 1, unknown 1"],
  ["a node that lags is left out", [node({ 1: "a" }, { expected: 4 }), node({ 4: "d" }), node({ 4: "d" })], "behind 1, same 4, same 4"],
  ["the leader is never behind", [node({}, { expected: 2, state: { is_leader: true, seq: 1, hashes: { 1: "a" } } }), node({ 1: "a", 2: "b" })], "same 1, same 1"],
  ["a node that lags is not shown ahead of an older response", [node({ 1: "a" }), node({ 1: "a", 2: "b" }, { expected: 3 })], "unknown 1, same 1"],
])("%s", (_, nodes, want) => {
  expect(nodes.map((n) => historyOf(n, nodes)).map((h) => `${h.agreement} ${h.seq}`).join(", ")).toBe(want);
});

test("columns are equal only when both the hashes and the streams have reached the event", () => {
  const ahead = node({ 1: "a", 2: "b" });
  expect(areEqualAt(2, [ahead, node({ 2: "b" })])).toBe(true);
  expect(areEqualAt(2, [ahead, node({ 2: "b" }, { streamed: 1 })])).toBe(false);
  expect(areEqualAt(2, [ahead, node({ 1: "a" }, { streamed: 2 })])).toBe(false);
});
