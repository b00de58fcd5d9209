import { expect, test, vi } from "vitest";
import { browser } from "./browser";
import type { CheckIn } from "./outbox";

function send(error: Error, key = "key"): Promise<unknown> {
  vi.stubGlobal("fetch", () => Promise.reject(error));
  return browser("http://school.test/cards", 1).send({ key, body: {} } as CheckIn);
}

test("only a lost network and a timeout count as no response", async () => {
  await expect(send(new TypeError("Load failed"))).resolves.toBeUndefined();
  await expect(send(new DOMException("", "AbortError"))).resolves.toBeUndefined();
  await expect(send(new ReferenceError("x"))).rejects.toThrow(ReferenceError);
  await expect(send(new TypeError("Load failed"), "no\nheader")).rejects.toThrow(TypeError);
});

test.each([
  ["missing", undefined, 1],
  ["refused", { request: () => Promise.reject(new DOMException("", "SecurityError")) }, 1],
  ["free", { request: (_name: string, _options: object, granted: (lock: object) => unknown) => granted({}) }, 1],
  ["taken", { request: (_name: string, _options: object, granted: (lock: null) => unknown) => granted(null) }, 0],
])("with a lock that is %s, work runs at most once and keeps its error", async (_name, locks, times) => {
  vi.stubGlobal("navigator", { locks });
  const work = vi.fn(() => Promise.reject(new Error("full disk")));
  const result = await browser("/cards", 1).exclusive(work).catch(String);
  expect(work).toHaveBeenCalledTimes(times);
  expect(result).toBe(times ? "Error: full disk" : undefined);
});
