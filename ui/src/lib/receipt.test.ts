import { expect, test } from "vitest";
import type { CheckIn } from "./outbox";
import { codeOf, decisionOf, lookOf, stepsOf } from "./receipt";

const base: CheckIn = { key: "k", owner: 1, body: { type: "in", client_time: "" }, madeAt: 0, tries: 1, state: "waiting", status: 0 };
const text = (key: string, ...values: Array<string | number>) => [key, ...values].join(" ");
const time = (ms: number) => String(ms);

test("the look follows the state, and the status of a decision", () => {
  expect(lookOf(base, true)).toBe("sending");
  expect(lookOf(base, false)).toBe("waiting");
  expect(lookOf({ ...base, state: "recorded" }, true)).toBe("recorded");
  expect(lookOf({ ...base, state: "refused" }, false)).toBe("refused");
  for (const status of ["accepted", "duplicate", "review", "rejected"] as const) {
    expect(lookOf({ ...base, state: "decided", answer: { status } }, false)).toBe(status);
  }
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

test("only a decision is shown as one", () => {
  for (const answer of [{ status: "queued" }, { status: "new" }, {}, undefined]) {
    expect(decisionOf(answer)).toBeUndefined();
    expect(lookOf({ ...base, state: "decided", answer }, false)).toBe("recorded");
  }
});

test("a step is done only after a response or the stream confirms it", () => {
  const done = (checkIn: CheckIn, progress?: Parameters<typeof stepsOf>[2]) => stepsOf(checkIn, 5, progress, text, time).map((s) => s.done);
  expect(done(base)).toEqual([true, false, false, false]);
  expect(done({ ...base, state: "recorded", answer: { received_at: "1970-01-01T00:00:01Z" } })).toEqual([true, true, false, false]);
  const decided: CheckIn = {
    ...base,
    state: "decided",
    answer: { status: "accepted", attendance: { timestamp: "1970-01-01T00:00:02Z" }, sync: { seq: 9 } },
  };
  expect(done(decided)).toEqual([true, true, true, false]);
  expect(done(decided, { seq: 9, applied_on: 2, of: 3 })).toEqual([true, true, true, false]);
  expect(done(decided, { seq: 9, applied_on: 3, of: 3 })).toEqual([true, true, true, true]);
  expect(done({ ...decided, answer: { status: "duplicate" } })).toEqual([true, true, true]);
  const steps = stepsOf(decided, 5, undefined, text, time);
  expect(steps[0]?.time).toBe("5");
  expect(steps[1]).toEqual({ done: true, label: "proof.received", time: "2000" });
  expect(steps[2]?.label).toBe("proof.confirmed 9");
});
