import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { Clock } from "./clock";

const at = Date.UTC(2026, 10, 22, 23, 58, 14, 11);
const hour = 3_600_000;

beforeEach(() => void vi.useFakeTimers({ toFake: ["Date", "performance"] }));
afterEach(() => void vi.useRealTimers());

test("the clock shows the server's time in the site's time zone", () => {
  const id = new Clock(at, 420, "id");
  expect(id.exact(id.now())).toBe("06.58.14");
  vi.advanceTimersByTime(1000);
  expect(id.exact(id.now())).toBe("06.58.15");
  expect([id.exact(at), id.short(at)]).toEqual(["06.58.14", "06.58"]);
  expect(new Clock(at, 540, "en").exact(at)).toBe("08:58:14");
  expect(id.day(at)).toBe("2026-11-23");
});

test("the clock counts the time of a sleep, during which the monotonic clock stops", () => {
  const clock = new Clock(at, 420, "en");
  vi.setSystemTime(Date.now() + 24 * hour);
  expect(clock.now()).toBe(at + 24 * hour);
});

test("the clock continues when the device's clock is set back", () => {
  const clock = new Clock(at, 420, "en");
  vi.setSystemTime(Date.now() - hour);
  vi.advanceTimersByTime(1000);
  expect(clock.now()).toBe(at + 1000);
});
