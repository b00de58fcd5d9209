import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { Texts } from "../lib/texts";
import { quorumOf } from "../stage/quorum";
import { Words } from "../stage/words";
import { columnOf, columnsOf } from "./columns";
import { outcomeOf, refusalOf } from "./outcome";

const catalog = readFileSync(new URL("../../texts/en.txt", import.meta.url), "utf8").split("\n").map((line) => line.split(" = "));
const words = new Words(new Texts(JSON.stringify(Object.fromEntries(catalog))), "en");
const nodes = ["n1", "n2", "n3"];

const row = (seq) => ({ seq, user: 1, node: "n1", kind: "in", decision: "accepted" });

/** sent returns a check-in whose record some streams have delivered. */
function sent(to, status, seenOn = []) {
  const seen = new Map(seenOn.map((node, i) => [node, { row: row(1), delay: 10 * (i + 1) }]));
  return { to, pupil: { name: "Ani" }, sentAt: 0, reply: { status, node: to }, seen };
}

const toEach = (...statuses) => statuses.map((status, i) => sent(nodes[i], status));

function sceneOf(trial, cuts = []) {
  const replicas = nodes.map((id) => ({ id, isUp: true, expected: 0, rows: [], state: { seq: 1, hashes: { 1: "a" } } }));
  return {
    now: 9000, replicas, members: [], resize: {}, trial: { attempts: [], ...trial },
    cuts: new Map(cuts.map((id) => [id, 0])), received: new Map(), visits: new Map(),
  };
}

test.each([
  ["done: 2 check-ins accepted: 1 via n1, 1 via n2 and 0 via n3.", { step: "balance", attempts: toEach("accepted", "accepted") }],
  ["failed: 1 of 3 check-ins were accepted.", { step: "balance", attempts: toEach("accepted", "queued", "failed") }],
  ["done: Ani checked in at n1. Every server reported it within 30 ms.", { step: "realtime", attempts: [sent("n1", "queued", nodes)] }],
  ["failed: Ani checked in. The record has not appeared on n2 and n3.", { step: "realtime", attempts: [sent("n1", "accepted", ["n1"])] }],
  ["failed: n1 has not confirmed a record for Ani.", { step: "realtime", attempts: toEach("queued") }],
  ["done: 3 requests at once, 1 record. The request to n2 won.", { step: "conflict", attempts: toEach("duplicate", "accepted", "duplicate") }],
  ["failed: 3 requests at once, 1 record. The request to n2 won.", { step: "conflict", attempts: toEach("duplicate", "accepted", "failed") }],
  ["failed: 3 requests at once, 2 records.", { step: "conflict", attempts: toEach("accepted", "accepted", "duplicate") }],
  ["cut: n3 is cut off.", { step: "sync" }, ["n3"]],
  ["cut: n3 is cut off. n1 and n2 keep recording.", { step: "sync", attempts: toEach("accepted", "accepted", "queued") }, ["n3"]],
  ["failed: n2 and n3 are cut off. No other server has recorded its check-in.", { step: "sync", attempts: toEach("queued") }, ["n2", "n3"]],
  ["failed: n3 is reconnected. The lists are not equal yet.", { step: "sync", reconnection: { node: "n3", at: 0 } }],
  ["failed: No answer. Try again.", { step: "resilience", failure: 0 }],
  ["failed: Not possible now.", { step: "balance", failure: 409 }],
])("%s", (want, trial, cuts = []) => {
  const { verdict, headline } = outcomeOf(sceneOf(trial, cuts), words);
  expect(`${verdict}: ${headline}`).toBe(want);
});

test("different hashes replace the success of a step", () => {
  const scene = sceneOf({ step: "balance", attempts: toEach("accepted") });
  scene.replicas[2].state.hashes[1] = "x";
  expect(outcomeOf(scene, words).headline).toBe("The servers have different histories.");
});

test("the row of a step stays visible, but only in a column whose own stream has delivered it", () => {
  const scene = sceneOf({ step: "realtime", attempts: [sent("n1", "accepted", ["n1"])] });
  scene.replicas[0].rows = [19, 18, 17, 16, 15, 14, 13, 12].map(row);
  const [first, second] = scene.replicas.map((replica) => columnOf(replica, scene, { words, names: {} }).rows);
  expect(first.map(({ seq }) => seq)).toEqual([19, 18, 17, 16, 15, 14, 13, 1]);
  expect(first.filter(({ isExtra }) => !isExtra).map(({ seq }) => seq)).toEqual([19, 18, 1]);
  expect(second).toEqual([]);
});

test("rows tell arrivals from departures", () => {
  const scene = sceneOf({ step: "balance" });
  scene.replicas[0].rows = [row(3), { ...row(2), kind: "out" }, { ...row(1), kind: "out", decision: "duplicate" }];
  expect(columnOf(scene.replicas[0], scene, { words, names: {} }).rows.map(({ decision }) => decision)).toEqual(["In", "Out", "Duplicate"]);
});

test.each([
  ["joining", undefined, "Joining: Asking to join "],
  ["joining", { seq: 3100 }, "Joining: Copying the history from n1 event 3100 of 4713"],
  ["joining", { seq: 4710 }, "Joining: Has the history, but no vote event 4710 of 4713"],
  ["joining", { seq: 4713, reachable: false }, "Joining: Not responding to the leader "],
  ["leaving", undefined, "Leaving: Handing over its queue "],
  [undefined, { seq: 4713, votes: true }, "Added by hand: Has the history, and votes event 4713 of 4713"],
])("a fourth node that is %s reports its own progress, and no step waits for it", (state, member, want) => {
  const scene = sceneOf({ step: "realtime", attempts: [sent("n1", "accepted", nodes)] });
  scene.roster = { servers: [...nodes.map((id) => ({ id, state: "serving" })), ...(state ? [{ id: "n4", state }] : [])], removable: [] };
  scene.members = [{ id: "n1", is_leader: true, seq: 4713 }, ...(member ? [{ id: "n4", reachable: true, ...member }] : [])];
  const { roleName, reply } = columnsOf(scene, { words, names: {} })[3];
  expect(`${roleName}: ${reply.title} ${reply.detail}`).toBe(want);
  const claim = member ? "3 servers" : "Every server";
  expect(outcomeOf(scene, words)).toMatchObject({ verdict: "done", headline: `Ani checked in at n1. ${claim} reported it within 30 ms.` });
});

test("a refused change of the servers names its reason", () => {
  const reasons = [undefined, { http: 0 }, { http: 409, code: "too_few" }].map((failure) => refusalOf({ resize: { failure } }, words));
  expect(reasons).toEqual(["", "No answer. Try again.", "At least three servers must remain."]);
});

test.each([
  [2, "Quorum: 2 of 2 servers. None can take over."],
  [3, "Quorum: 2 of 3 servers. They tolerate one failure."],
  [4, "Quorum: 3 of 4 servers. They tolerate only one failure, as three servers do."],
  [5, "Quorum: 3 of 5 servers. They tolerate 2 failures."],
])("the quorum of %d voters", (voters, want) => {
  expect(quorumOf(voters, words)).toBe(want);
});
