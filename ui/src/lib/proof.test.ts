import { expect, test, vi } from "vitest";
import { fragmentAt, proofHeaders, scanOf } from "./proof";

// school/checkin/proof/proof_test.go has the same code.
const shown = 1_795_388_280_000;
const code = "3.119692552.xqFAuPgO3_XV7w-b";

test("a phone reads the code of a screen, and its end", async () => {
  expect(scanOf(await fragmentAt(btoa("key"), 3, shown + 14_999))).toEqual({ code, until: shown + 30_000 });
});

test.each(["", "#main", "#gate=", `#gate=${code}\n`, `#gate=${code}é`])("%j has no code that could break a header", (fragment) => {
  expect(scanOf(fragment)).toBeUndefined();
});

test("a browser that hangs while it signs still sends the check-in", async () => {
  vi.useFakeTimers();
  vi.stubGlobal("indexedDB", { open: () => ({}) }); // never responds
  const headers = proofHeaders({ key: "k", gateCode: code });
  await vi.runAllTimersAsync();
  expect(await headers).toEqual({ "Hadir-Gate-Code": code, "Hadir-Device-Signature": "" });
  vi.useRealTimers();
});
