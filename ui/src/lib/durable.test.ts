import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { type Copy, DurableMap } from "./durable";
import { recall, remember } from "./storage";

const disk = new Map<string, Copy>();
let items: Record<string, string>; // localStorage
let isDiskFull: boolean;

beforeEach(() => {
  disk.clear();
  items = {};
  isDiskFull = false;
  vi.useFakeTimers({ now: 1000 });
  vi.spyOn(console, "warn").mockReturnValue();
  vi.stubGlobal("localStorage", { getItem: (name: string) => items[name], setItem: (name: string, value: string) => (items[name] = value) });
});

afterEach(() => {
  vi.useRealTimers();
  vi.unstubAllGlobals();
});

const page = (): DurableMap<string | undefined> =>
  new DurableMap("forms", { read: () => recall("forms"), write: (forms) => remember("forms", forms) }, {
    all: async () => [...disk.values()],
    put: async (copy) => (isDiskFull ? Promise.reject(new Error("full")) : disk.set(copy.id, copy)),
    remove: async (id) => disk.delete(id),
  });

async function change(entries: Record<string, string | undefined>): Promise<void> {
  const forms = page();
  for (const [id, value] of Object.entries(entries)) forms.set(id, value);
  await forms.flush();
}

/** reload returns the entries that a new page finds. */
async function reload(): Promise<object> {
  const forms = page();
  await forms.recover();
  await forms.flush();
  return Object.fromEntries(forms.entries());
}

test("additions, changes and removals survive a crash, also after the clock was set back", async () => {
  await change({ changed: "old", removed: "old", same: "old" });
  const beforeCrash = { ...items };
  vi.setSystemTime(0);
  await change({ changed: "new", removed: undefined, added: "new" });
  items = beforeCrash;

  expect((await page().recover()).sort()).toEqual(["added", "changed", "removed"]);
  expect(await page().recover()).toEqual([]);
  expect(await reload()).toEqual({ changed: "new", same: "old", added: "new" });
});

test("input before the recovery wins, and hides no other lost entry", async () => {
  await change({ edited: "old", other: "old" });
  items = {};
  vi.setSystemTime(2000);
  isDiskFull = true;
  await change({ edited: "new" });
  expect(await reload()).toEqual({ edited: "new", other: "old" });
});

test("the changes of an earlier release stand, and reach the disk", async () => {
  await change({ sent: "old" });
  remember("forms", { added: "new" });
  expect(await reload()).toEqual({ added: "new" });
  items = {};
  expect(await reload()).toEqual({ added: "new" });
});

test("flush reports a failed write until a retry succeeds", async () => {
  const forms = page();
  isDiskFull = true;
  forms.set("roll", "new");
  expect(await forms.flush()).toBe(false);
  isDiskFull = false;
  expect([await forms.flush(), disk.size]).toEqual([true, 1]);
});

test("a removal erases the content at once, and the id after a day", async () => {
  await change({ removed: "Ani", kept: "Budi" });
  await change({ removed: undefined });
  expect(JSON.stringify([...disk])).not.toContain("Ani");
  vi.setSystemTime(2 * 86_400_000);
  expect(await reload()).toEqual({ kept: "Budi" });
  expect(JSON.stringify([items, ...disk])).not.toContain("removed");
});
