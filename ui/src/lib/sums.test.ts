import { expect, test } from "vitest";
import { sumOf } from "./sums";

test("a column's sum includes only whole numbers", () => {
  expect(sumOf(["2", " 10 ", "", "-", "1.5", "-3", "x"])).toBe(12);
  expect(sumOf([])).toBe(0);
});
