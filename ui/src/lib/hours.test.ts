import { expect, test } from "vitest";
import { after, cutOff } from "./hours";

test("the cut-off keeps its distance from the start, up to the end", () => {
  expect(cutOff("08:30", after("07:00", "08:00"), 10, "14:15")).toBe("09:30");
  expect(cutOff("10:30", 60, 10, "11:00")).toBe("11:00");
  expect(cutOff("23:30", 60, 10, "06:00")).toBe("00:30");
  expect(cutOff("08:30", 60, 10, "")).toBe("09:30");
  expect(cutOff("", 60, 10, "14:15")).toBeUndefined();
  expect(cutOff("08:30", after("07:00", ""), 10, "14:15")).toBeUndefined();
});

test("the start may be typed in each way that the server accepts", () => {
  for (const start of ["08:00", "08.00", "8.00", "8,00", "800", "0800", " 8:00 "]) expect(cutOff(start, 60, 10, "12.00")).toBe("09:00");
  for (const start of ["1.30", "08.0", "08.60", "25.00"]) expect(cutOff(start, 60, 10, "")).toBeUndefined();
});

test("the cut-off follows the tolerance", () => {
  expect(cutOff("07:00", 60, 90, "14:15")).toBe("08:31");
  expect(cutOff("08:00", 0, 10, "12:00")).toBe("09:00");
  expect(cutOff("08:00", 11, 10, "12:00")).toBe("08:11");
});
