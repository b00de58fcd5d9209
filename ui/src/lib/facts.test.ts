import { expect, test } from "vitest";
import { aboutGroup } from "./facts";

test("a group ignores only an unbroken series of frames about others", () => {
  const isMine = aboutGroup(7);
  const frames = [
    { index: 10, after: 9, groups: [1] }, // the first one
    { index: 11, after: 10, groups: [1] },
    { index: 12, after: 11, groups: [] },
    { index: 13, after: 12, groups: [1, 7] },
    { index: 14, after: 13 },
    { index: 16, after: 15, groups: [1] }, // one was skipped
  ];
  expect(frames.map(isMine)).toEqual([true, false, false, true, true, true]);
});

test("a page without a group takes every frame", () => {
  const frames = [1, 2].map((index) => ({ index, after: index - 1, groups: [1] }));
  expect(frames.map(aboutGroup(0))).toEqual([true, true]);
});
