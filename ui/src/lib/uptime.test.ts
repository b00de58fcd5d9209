import { expect, test } from "vitest";
import { Uptime } from "./uptime";

test("the uptime restarts after a sleep, and ignores a clock that is set back", () => {
  let now = 1_000_000;
  const uptime = new Uptime(() => now);
  const after = (pause: number): number => {
    now += pause;
    return uptime.tick();
  };
  expect([after(1000), after(60_000), after(-500_000), after(1000)]).toEqual([1, 61, 61, 62]);
  expect([after(600_000), after(1000)]).toEqual([0, 1]);
});
