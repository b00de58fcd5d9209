import { expect, test } from "vitest";
import { Clock } from "./clock";

const at = Date.UTC(2026, 10, 22, 23, 58, 14, 11);

test("the clock shows the server's time in the site's time zone", () => {
  const id = new Clock(at, 1000, 420, "id");
  expect(id.exact(id.now(1000))).toBe("06.58.14");
  expect(id.exact(id.now(2000))).toBe("06.58.15");
  expect([id.exact(at), id.short(at)]).toEqual(["06.58.14", "06.58"]);
  expect(new Clock(at, 0, 540, "en").exact(at)).toBe("08:58:14");
  expect(id.day(at)).toBe("2026-11-23");
});
