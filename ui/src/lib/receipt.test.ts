import { expect, test } from "vitest";
import type { CheckIn } from "./outbox";
import { codeOf, decisionOf, detailsOf, detourOf, lookOf, type Progress, stepsOf, timeOf, viaOf } from "./receipt";

const base: CheckIn = { key: "k", owner: 1, body: { type: "in", client_time: "" }, madeAt: 0, tries: 1, state: "waiting", status: 0 };
const text = (key: string, ...values: Array<string | number>) => [key, ...values].join(" ");
const format = { text, time: String, distance: (metres: number) => `${metres} m`, hasOneServer: false };
const alone = { ...format, hasOneServer: true };

const sync = { handled_by: "n2", leader: "n1", forwarded: true, latency_ms: { total: 11.6, forward: 2.2, commit: 9 } };
const record = { node_id: "n2", latitude: -6.2, longitude: 106.8, accuracy_m: 12, evidence: { place: "inside" } };
const decidedAs = (answer: object): CheckIn => ({ ...base, state: "decided", answer: { seq: 9, ...answer } });
const accepted = decidedAs({ status: "accepted", attendance: record, sync });
const duplicate = decidedAs({ status: "duplicate", attendance: { ...record, node_id: "n3" }, sync });

test("the look follows the state, and the status of a decision", () => {
  expect(lookOf(base, true)).toBe("sending");
  expect(lookOf(base, false)).toBe("waiting");
  expect(lookOf({ ...base, state: "recorded" }, true)).toBe("recorded");
  expect(lookOf({ ...base, state: "refused" }, false)).toBe("refused");
  for (const status of ["accepted", "duplicate", "review", "rejected"] as const) {
    expect(lookOf({ ...base, state: "decided", answer: { status } }, false)).toBe(status);
  }
});

test("a duplicate after a check-in in the other direction is shown as counting, at its own time", () => {
  const attendance = { ...record, timestamp: "1970-01-01T00:00:05Z", first_seen_at: "1970-01-01T00:00:02Z" };
  const repeat = { status: "duplicate", attendance, delta_ms: 60_000, sync };
  const back = decidedAs({ ...repeat, reason: "reversal" });
  expect(lookOf(back, false)).toBe("returned");
  expect(lookOf({ ...back, body: { ...base.body, type: "out" } }, false)).toBe("accepted");
  expect(timeOf(back)).toBe(65_000);
  expect(timeOf(decidedAs(repeat))).toBe(2000);
  expect(viaOf(back, format)).toBe("proof.via n2 · proof.ms 12");
});

test("a second claim looks like the first, and an expired one is rejected", () => {
  const rejected = (reason: string): CheckIn => ({ ...base, state: "decided", answer: { status: "rejected", reason } });
  expect(lookOf(rejected("claim_exists"), false)).toBe("claimed");
  expect(lookOf(rejected("claim_expired"), false)).toBe("rejected");
});

test("an arrival after the tolerance is amber until the server has judged it", () => {
  const answer = { status: "accepted", attendance: { first_seen_at: "1970-01-01T00:00:02Z" } };
  const arrival: CheckIn = { ...base, state: "decided", answer };
  expect(lookOf(arrival, false, { lateFrom: "2001" })).toBe("accepted");
  expect(lookOf(arrival, false, { lateFrom: "2000" })).toBe("recorded");
  expect(lookOf(arrival, false, { arrived: "2000", code: "late" })).toBe("late");
  expect(lookOf(arrival, false, { arrived: "1000", code: "late" })).toBe("accepted"); // back from a break
  expect(lookOf({ ...arrival, body: { ...base.body, type: "out" } }, false, { lateFrom: "2000" })).toBe("accepted");
  expect(codeOf(arrival, { arrived: "2000", code: "present" })).toBe("present");
  expect(codeOf(base, {})).toBeUndefined();
});

test("a check-in after school hours is not shown as an arrival", () => {
  const answer = { status: "accepted", attendance: { first_seen_at: "1970-01-01T00:00:02Z" } };
  const arrival: CheckIn = { ...base, state: "decided", answer };
  expect(lookOf(arrival, false, { uncounted: "2000" })).toBe("uncounted");
  expect(lookOf(arrival, false, { uncounted: "1000", lateFrom: "3000" })).toBe("accepted"); // an earlier attempt
});

test("only a decision is shown as one", () => {
  for (const answer of [{ status: "queued" }, { status: "new" }, {}, undefined]) {
    expect(decisionOf(answer)).toBeUndefined();
    expect(lookOf({ ...base, state: "decided", answer }, false)).toBe("recorded");
  }
});

test("a step is done only after a response or the stream confirms it", () => {
  const done = (checkIn: CheckIn, progress?: Progress) => stepsOf(checkIn, 5, progress, format).map((s) => s.done);
  expect(done(base)).toEqual([true, false, false, false]);
  expect(done({ ...base, state: "recorded", answer: { received_at: "1970-01-01T00:00:01Z" } })).toEqual([true, true, false, false]);
  expect(done(accepted)).toEqual([true, true, true, false]);
  expect(done(accepted, { seq: 9, applied_on: 2, of: 3 })).toEqual([true, true, true, false]);
  expect(done(accepted, { seq: 9, applied_on: 3, of: 3 })).toEqual([true, true, true, true]);
  expect(done(duplicate)).toEqual([true, true, true]);
});

test("the path names the nodes of the response, and none that it lacks", () => {
  const path = (checkIn: CheckIn, f = format) => stepsOf(checkIn, 5, { seq: 9, applied_on: 3, of: 3 }, f).map((s) => `${s.name}/${s.note}`);
  expect(path(accepted)).toEqual(["proof.phone/5", "n2/proof.received", "n1/proof.leader", "proof.share 3 3/proof.copies"]);
  expect(path(decidedAs({ status: "accepted", attendance: record })).slice(1, 3)).toEqual(["n2/proof.received", "proof.server/proof.decided"]);
  expect(path(accepted, alone)).toEqual(["proof.phone/5", "proof.server/proof.received", "proof.server/proof.decided"]);
  expect(stepsOf(accepted, 5, undefined, format).map((s) => s.look)).toEqual(["plain", "hue-2", "hue-1", "plain"]);
});

test("the receipt has the recorded location, the node and the latency", () => {
  const at = (fields: object) => viaOf(decidedAs({ status: "accepted", attendance: { node_id: "n2", ...fields } }), format);
  expect(viaOf(accepted, format)).toBe("proof.inside 12 m · proof.via n2 · proof.ms 12");
  expect(viaOf(accepted, alone)).toBe("proof.inside 12 m");
  expect(at({ ...record, evidence: { place: "outside" } })).toBe("proof.outside 12 m · proof.via n2");
  expect(at({ ...record, latitude: 0, evidence: { place: "uncertain" } })).toBe("proof.located 12 m · proof.via n2");
  expect(at({ latitude: null, location_error: "denied" })).toBe("proof.not_shared · proof.via n2");
  expect(at({ latitude: null, location_error: "timeout" })).toBe("proof.no_location · proof.via n2");
  const unlocated = decidedAs({ status: "accepted", attendance: { node_id: "n2", location_error: "unavailable" } });
  expect(viaOf(unlocated, { ...format, isInsecure: true })).toBe("proof.insecure · proof.via n2");
  expect(at({ latitude: null })).toBe("proof.via n2");
  expect(viaOf(base, format)).toBe("");
});

test("a duplicate names the node of the record that won, and never that record's location", () => {
  expect(viaOf(duplicate, format)).toBe("proof.first_now n3 n2 · proof.ms 12");
  expect(viaOf(decidedAs({ status: "duplicate", attendance: record }), format)).toBe("proof.first n2");
  expect(viaOf(duplicate, alone)).toBe("");
  expect(detailsOf(duplicate, format)).toBe("proof.forwarded 2 9 proof.number 9");
});

test("the details have only times that were measured", () => {
  expect(detailsOf(accepted, format)).toBe("proof.forwarded 2 9 proof.number 9 proof.coordinates -6.20000 106.80000");
  expect(detailsOf(decidedAs({ status: "review", sync: { ...sync, forwarded: false } }), format)).toBe("proof.committed 9 proof.number 9");
  expect(detailsOf(duplicate, alone)).toBe("proof.number 9");
  expect(detailsOf(base, format)).toBe("");
});

test("a queued check-in names the node that has stored it", () => {
  const queued: CheckIn = { ...base, state: "recorded", answer: { status: "queued", copies: [{ where: "n3" }, { where: "redis" }] } };
  expect(viaOf(queued, format)).toBe("proof.via n3");
  expect(stepsOf(queued, 5, undefined, format)[1]).toMatchObject({ done: true, name: "n3" });
  expect(viaOf(queued, alone)).toBe("");
});

test("the receipt shows neither the node nor the times of a retry", () => {
  const stored = { status: "accepted", attendance: { node_id: "n3" } };
  for (const retried of [
    decidedAs({ ...stored, sync }),
    decidedAs({ ...stored, sync: { ...sync, handled_by: "n3", leader: "" } }),
    { ...decidedAs({ ...stored, sync: { ...sync, handled_by: "n3" } }), wasQueued: true },
  ]) {
    expect(viaOf(retried, format)).toBe("proof.via n3");
    expect(stepsOf(retried, 5, undefined, format).slice(1, 3).map((s) => s.name)).toEqual(["n3", "proof.server"]);
    expect(detailsOf(retried, format)).toBe("proof.number 9");
  }
  expect(viaOf({ ...duplicate, wasQueued: true }, format)).toBe("proof.first n3");
});

test("the receipt says why another server than the page's own has taken a check-in", () => {
  const line = (checkIn: CheckIn, status: number, isHomeSilent: boolean) =>
    detourOf(checkIn, { status, retryAfter: 0, answer: {}, node: "n3" }, { home: "n1", isHomeSilent }, format);
  const queuedAt = (where: string): CheckIn => ({ ...base, state: "recorded", wasQueued: true, answer: { copies: [{ where }] } });
  expect([line(base, 201, true), line(base, 202, true)]).toEqual(["proof.moved n1 n3", "proof.moved n1 n3"]);
  expect([line(base, 201, false), line(queuedAt("n1"), 201, true)]).toEqual(["proof.moved_queued n1 n3", "proof.moved_queued n1 n3"]);
  expect([line(base, 503, true), line(base, 403, true), line(queuedAt("n2"), 201, true)]).toEqual([undefined, undefined, undefined]);
  expect(detourOf(base, { status: 201, retryAfter: 0, answer: {}, node: "n1" }, undefined, format)).toBeUndefined();
});
