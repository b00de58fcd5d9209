import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { cacheShell } from "./shell";

const old = ["/assets/app.old.js", "/offline"];
let cached: Set<string>;

/** serve mocks a shell of the version v2, and the response to the second of its assets. */
function serve(second: ResponseInit): void {
  vi.stubGlobal("fetch", async (path: string) => {
    const body = '<meta content="v2"><script src="/assets/app.new.js"></script><script src="/assets/kiosk.new.js"></script>';
    return new Response(body, { headers: { "X-Hadir-Node": "n1" }, ...(path.includes("kiosk") && second) });
  });
}

beforeEach(() => {
  cached = new Set(old);
  const cache = {
    put: async (path: string) => cached.add(path),
    keys: async () => [...cached].map((path) => ({ url: `https://school.example${path}` })),
    delete: async ({ url }: Request) => cached.delete(new URL(url).pathname),
  };
  vi.stubGlobal("caches", { open: async () => cache });
});
afterEach(() => void vi.unstubAllGlobals());

test("a new release replaces all files of the old release", async () => {
  serve({});
  await cacheShell("hadir", "/offline", ["/"], "v2");
  expect([...cached].sort()).toEqual(["/", "/assets/app.new.js", "/assets/kiosk.new.js", "/offline"]);
});

test.each([
  ["an asset of another release", "v2", { headers: { "X-Hadir-Node": "n2", "Cache-Control": "no-store" } }],
  ["a missing asset", "v2", { status: 404 }],
  ["a hotspot's page", "v2", { headers: {} }],
  ["a shell of another release than the worker", "v3", {}],
])("%s leaves the cache unchanged", async (_, version, second) => {
  serve(second);
  await expect(cacheShell("hadir", "/offline", [], version)).rejects.toThrow();
  expect([...cached]).toEqual(old);
});
