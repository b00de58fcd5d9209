import { expect, test } from "vitest";
import { barsOf, leadsOf } from "./lanes";

test("a lane has the check-ins that its node has", () => {
  const bars = [{ seq: 7, at: 10 }, { seq: 8, at: 20 }, { seq: 9, at: 30 }];
  expect(barsOf(bars, 8, (at) => at)).toBe("M10 -9v18M20 -9v18");
  expect(barsOf(bars, 0, (at) => at)).toBe("");
});

test("a node leads until its fault, or until it was last heard", () => {
  const elections = [{ leader: "n1", at: 10 }, { leader: "n2", lost: 45, at: 50 }];
  expect(leadsOf("n1", elections, [], Infinity)).toEqual([[10, 45]]);
  expect(leadsOf("n2", elections, [], Infinity)).toEqual([[50, Infinity]]);
  expect(leadsOf("n3", elections, [], Infinity)).toEqual([]);
  const again = [...elections, { leader: "n1", lost: 80, at: 90 }];
  expect(leadsOf("n1", again, [{ node: "n1", at: 47 }], 120)).toEqual([[10, 47], [90, 120]]);
});
