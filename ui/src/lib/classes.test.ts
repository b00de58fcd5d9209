import { expect, test } from "vitest";
import { openRolls, type Roll } from "./classes";

const roll = (url: string, opens: number, ends: number, until: number): Roll => ({
  url, group: "", date: "", day: "", session: 1, opens, ends, until, is_taken: false, pupils: [],
});

test("the session in progress comes first, unless it is taken", () => {
  const morning = roll("morning", 6, 12, 24);
  const rolls = [morning, roll("afternoon", 11, 17, 24), roll("tomorrow", 30, 36, 48)];
  const at = (now: number): string => openRolls(rolls, now).map(({ url }) => url).join(" ");
  expect([5, 6, 11, 12, 24, 30].map(at)).toEqual(["", "morning", "morning afternoon", "afternoon morning", "", "tomorrow"]);
  morning.is_taken = true;
  expect(at(11)).toBe("afternoon morning");
});
