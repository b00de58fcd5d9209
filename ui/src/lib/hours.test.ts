import { expect, test } from "vitest";
import { after, cutOff } from "./hours";

test("the cut-off keeps its distance from the start, up to the end", () => {
  expect(cutOff("08:30", after("07:00", "08:00"), "14:15")).toBe("09:30");
  expect(cutOff("10:30", 60, "11:00")).toBe("11:00");
  expect(cutOff("23:30", 60, "06:00")).toBe("00:30");
  expect(cutOff("08:30", 60, "")).toBe("09:30");
  expect(cutOff("", 60, "14:15")).toBeUndefined();
  expect(cutOff("08:30", after("07:00", ""), "14:15")).toBeUndefined();
});
