import { expect, test } from "vitest";
import { changeTimes } from "./fields";

test("each changed row of a waiting lesson keeps the time of its change", () => {
  const saved = { "was.3": "", "pick.3": "on", "was.4": "", "pick.4": "on", "was.5": "", "why.5": "absent" };
  const first = { ...saved, "pick.4": null, "why.4": "absent" };
  const times = changeTimes(saved, first, 100);
  expect(times).toEqual({ changed_4: "100" });
  expect(changeTimes({ ...first, ...times }, { ...first, "why.5": "late" }, 200)).toEqual({ changed_4: "100", changed_5: "200" });
});
