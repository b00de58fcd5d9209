import { expect, test } from "vitest";
import { runsOf, spell } from "./spelled";
import { Texts } from "./texts";

const texts = new Texts(
  JSON.stringify({ "monthname.1": "Januari", "monthname.2": "Februari", "monthname.12": "Desember", "format.day": "{0} {1}", "format.date": "{0} {1} {2}" }),
);

test.each([
  [["2027-01-27"], "27 Jan"],
  [["2027-01-28", "2027-01-22", "2027-01-27"], "22 Jan, 27–28 Jan"],
  [["2027-01-31", "2027-02-01"], "31 Jan – 1 Feb"],
  [["2026-12-31", "2027-01-01"], "31 Des 2026 – 1 Jan"],
  [[], ""],
])("the days %j are spelled %j", (days, want) => {
  expect(spell(runsOf(days), "2027-02-01", texts)).toBe(want);
});
