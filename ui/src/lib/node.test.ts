// Each path from the browser to hadir waits after a proxy's response.
import { afterEach, describe, expect, test, vi } from "vitest";
import { browser } from "./browser";
import { deliver } from "./deliver";
import type { CheckIn } from "./outbox";
import { Paired } from "./paired";
import { cacheShell } from "./shell";

const fromNode = (status: number): Response => new Response("{}", { status, headers: { "X-Hadir-Node": "n1" } });

function respond(...responses: Response[]): void {
  vi.stubGlobal("fetch", async () => responses.shift());
}

afterEach(() => {
  vi.useRealTimers();
  vi.unstubAllGlobals();
});

describe.each([200, 201, 302, 401, 403, 404, 409, 413, 422, 429, 502, 530])("after a proxy's %i", (status) => {
  const fromProxy = (): Response => new Response("{}", { status });

  test("a roll or a lesson goes again", async () => {
    vi.useFakeTimers();
    const decision = fromNode(409);
    const waiting = vi.fn();
    respond(fromProxy(), decision);
    const delivered = deliver("/lesson", () => ({}), waiting);
    await vi.runAllTimersAsync();
    expect(await delivered).toBe(decision);
    expect(waiting).toHaveBeenCalledOnce();
  });

  test("a check-in of a phone or a kiosk has no reply", async () => {
    respond(fromProxy(), fromNode(status));
    const { send } = browser("http://school.test/cards", 1000);
    const checkIn = { key: "key", body: {} } as CheckIn;
    expect(await send(checkIn)).toBeUndefined();
    expect(await send(checkIn)).toMatchObject({ status });
  });

  test("a kiosk keeps its state and its page", async () => {
    const replace = vi.fn();
    vi.stubGlobal("location", { replace });
    vi.stubGlobal("navigator", {});
    vi.stubGlobal("document", { documentElement: { lang: "en" }, getElementById: () => null });
    vi.stubGlobal("addEventListener", vi.fn());
    vi.stubGlobal("localStorage", { getItem: () => null });
    respond(fromProxy(), fromNode(403));
    const kiosk = new Paired("kiosk", {});
    expect(await kiosk.refresh()).toBeUndefined();
    expect(replace).not.toHaveBeenCalled();
    await kiosk.refresh();
    expect(replace).toHaveBeenCalledWith("/kiosk");
  });

  test("the page for an outage is not replaced", async () => {
    respond(fromProxy());
    await expect(cacheShell("hadir", "/offline")).rejects.toThrow(`/offline: ${status}`);
  });
});

test.each([
  ["/kiosk", "/kiosk", 403, true],
  ["/kiosk", "/kiosk", 530, true],
  ["/", "/check-in", 530, true],
  ["/", "/", 502, true],
  ["/", "/", 403, false], // The user may have to answer a challenge.
  ["/", "/recap", 530, false],
])("the worker of %s opens %s after a proxy's %i with its shell: %s", async (scope, path, status, opensShell) => {
  const origin = "http://school.test";
  const shell = new Response();
  const listeners = new Map<string, (event: unknown) => void>();
  vi.stubGlobal("self", { registration: { scope: origin + scope }, addEventListener: listeners.set.bind(listeners) });
  vi.stubGlobal("location", { origin });
  vi.stubGlobal("caches", { match: async (name: string) => (name.endsWith("/offline") ? shell : undefined) });
  vi.spyOn(console, "warn").mockReturnValue(); // There is no IndexedDB.
  respond(new Response("", { status }));
  vi.resetModules();
  await import("../sw");

  const request = { url: origin + path, method: "GET", mode: "navigate" };
  const page = await new Promise((respondWith) => listeners.get("fetch")?.({ request, respondWith }));
  expect(page === shell).toBe(opensShell);
});
