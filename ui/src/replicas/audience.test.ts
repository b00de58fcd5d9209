import { beforeEach, expect, test, vi } from "vitest";
import type { Words } from "../stage/words";
import { Audience } from "./audience";

const name = (key: string): string => key.replace("replicas.audience.", "");
const text = (key: string, n?: number): string => (n === undefined ? name(key) : `${n} ${name(key)}`);
const words = { text, count: text } as unknown as Words;
const off = { link: "", command: "make demo", qr_size: 0, qr_path: "", phones: 0, accepted: 0, duplicate: 0 };

beforeEach(() => {
  const stored = new Map<string, string>();
  vi.stubGlobal("sessionStorage", { getItem: (key: string) => stored.get(key), setItem: (key: string, value: string) => stored.set(key, value) });
});

test("the QR code is shown until it is hidden, without empty counts", () => {
  const report = { ...off, link: "http://192.0.2.15:8200/k7m2ab", pupils: [7], phones: 2, accepted: 1 };
  const audience = new Audience(words);
  audience.update(report);
  const { isShown, address, counts, button } = audience.view();
  expect([isShown, address, button]).toEqual([true, "192.0.2.15:8200/k7m2ab", "hide"]);
  expect(counts.map((count) => count.text)).toEqual(["2 phones", "1 accepted"]);
  expect([audience.includes(7), audience.includes(8)]).toEqual([true, false]);

  audience.toggle();
  expect([audience.view().isShown, audience.view().button]).toEqual([false, "show"]);
  const reloaded = new Audience(words);
  reloaded.update(report);
  expect(reloaded.view().isShown).toBe(false);
});

test("without an audience, the button shows the command that admits one", () => {
  const audience = new Audience(words);
  audience.update(off);
  expect(audience.view().isShown).toBe(false);

  audience.toggle();
  const { isShown, address, command, button } = audience.view();
  expect([isShown, address, command, button]).toEqual([true, "", "make demo", "close"]);
});
