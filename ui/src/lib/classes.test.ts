import { expect, test } from "vitest";
import { type Roll, runningRolls } from "./classes";

const roll = (group: number, session: number, from: number, until: number): Roll => ({
  url: `/groups/${group}/roll-call?session=${session}`, group: "", date: "", day: "", session, from, until, is_taken: false, pupils: [],
});

test("each class has the latest session that has opened, until its day ends", () => {
  const rolls = [roll(1, 1, 6, 24), roll(2, 1, 7, 24), roll(1, 2, 12, 24), roll(1, 1, 30, 48)];
  const at = (now: number): string[] => runningRolls(rolls, now).map(({ url }) => url.replace(/\D+/g, " ").trim());
  expect([5, 6, 11, 12, 24, 30].map(at)).toEqual([[], ["1 1"], ["1 1", "2 1"], ["1 2", "2 1"], [], ["1 1"]]);
});
