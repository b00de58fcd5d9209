import { expect, test } from "vitest";
import { todayURL } from "./today";

test.each([
  ["/dashboard", "/dashboard"],
  ["/groups/3/roll-call?date=2027-01-11&session=2", "/groups/3/roll-call"],
  ["/groups/3/roll-call?date=2027-01-08&session=2", "/groups/3/roll-call?date=2027-01-08&session=2"],
  ["/groups/3?did=called&min_index=7&show=late", "/groups/3?show=late"],
])("the page %s, opened on 11 January, continues as %s", (opened, want) => {
  expect(todayURL(`https://school.example${opened}`, "2027-01-11")).toBe(`https://school.example${want}`);
});
