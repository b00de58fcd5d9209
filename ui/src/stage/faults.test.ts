import { expect, test } from "vitest";
import { Faults } from "./faults";

/** summary returns a cluster with 100 events, of which n1 has seq. */
const summary = (seq, started = 0) =>
  ({ seq: 100, leader: "n2", elections: [], members: [{ id: "n1", up: true, seq, started_at: new Date(started).toISOString() }] });

test("a node that catches up before its return is reported was still behind", () => {
  const faults = new Faults();
  const behind = (seq, at, until) => faults.update(summary(seq), [{ node: "n1", kind: "frozen", at, until }], 9000)[0].behind;
  behind(30, 1000, Infinity);
  behind(97, 1000, Infinity);
  expect(behind(100, 1000, 2000)).toBe(70);

  behind(95, 3000, Infinity);
  expect(behind(100, 3000, 4000)).toBe(5);
});

test("a restart has the node's own time, unless that belongs to another start", () => {
  const until = (started) => new Faults().update(summary(100, started), [{ node: "n1", kind: "ended", at: 1000, until: 5000 }], 9000)[0].until;
  expect([until(4200), until(500), until(8000)]).toEqual([4200, 5000, 5000]);
});
