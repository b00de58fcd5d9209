import { expect, test } from "vitest";
import { delay, inUse, isOlder } from "./poll";

test("the delay grows with failures up to four times, with a jitter of a quarter", () => {
  expect(delay(1000, 0, 0)).toBe(750);
  expect(delay(1000, 0, 1)).toBe(1250);
  expect(delay(1000, 1, 0.5)).toBe(2000);
  expect(delay(1000, 99, 0.5)).toBe(4000);
});

test("a part is in use while a form in it has the focus or a ticked box", () => {
  const form = {};
  const part = (has: unknown, ticked: boolean): HTMLElement =>
    ({ contains: (node: unknown) => node === has, querySelector: () => (ticked ? {} : null) }) as unknown as HTMLElement;
  const page = { activeElement: { closest: () => form } };
  expect(inUse(part(form, false), page as unknown as Document)).toBe(true);
  expect(inUse(part({}, true), page as unknown as Document)).toBe(true);
  expect(inUse(part({}, false), page as unknown as Document)).toBe(false);
});

test("content with a lower seq is older, unless it is from a restored history", () => {
  const at = (dataset: object) => ({ querySelector: () => ({ dataset }) }) as unknown as HTMLElement;
  const shown = at({ epoch: "c-1", seq: "10" });
  expect(isOlder(at({ epoch: "c-1", seq: "9" }), shown)).toBe(true);
  expect(isOlder(at({ epoch: "c-1", seq: "10" }), shown)).toBe(false);
  expect(isOlder(at({ epoch: "c-2", seq: "9" }), shown)).toBe(false);
});
