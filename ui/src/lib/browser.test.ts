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
