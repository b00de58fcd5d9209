import { expect, test } from "vitest";
import { Rates } from "./rates";

test("a rate is the growth of the last three seconds, also across a restart of its counter", () => {
  const rates = new Rates();
  const counts = [500, 506, 512, 518, 0, 3, 3, 3, 3];
  expect(counts.map((count, second) => rates.of("n1", count, second * 1000))).toEqual([0, 2, 4, 6, 4, 3, 1, 1, 0]);
  expect(rates.of("n1", 900, 300_000)).toBe(0); // The page was hidden.
});
