import { expect, test, vi } from "vitest";
import { proofHeaders } from "./proof";

vi.mock("./disk", () => {
  let stored: unknown;
  const store = {
    get: () => stored,
    add: (value: unknown) => {
      if (stored) throw new DOMException("", "ConstraintError");
      stored = value;
    },
  };
  return { openStore: () => async (_mode: string, work: (rows: typeof store) => unknown) => work(store) };
});

test("two pages that create the phone's key at the same time sign with one key", async () => {
  vi.spyOn(console, "warn").mockImplementation(() => undefined);
  const publicKey = async (): Promise<string | undefined> => (await proofHeaders({ key: "k" }))["Hadir-Device-Signature"]?.slice(0, 86);
  const [first, second] = await Promise.all([publicKey(), publicKey()]);
  expect(first).toHaveLength(86);
  expect([second, await publicKey()]).toEqual([first, first]);
});
