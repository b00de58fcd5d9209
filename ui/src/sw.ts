// The service worker. It caches the assets and an empty check-in page for a phone without
// a connection, and never a page with personal data. A kiosk and a gate screen have workers of their own.
// The pages of a teacher add an empty roll.
import { isFromNode } from "./lib/node";
import { cacheShell, firstPath, isExact, probeScope, rollCache, rollShell } from "./lib/shell";

/** The server defines assetsVersion before this code, so browsers install the worker again when the assets change. */
declare const assetsVersion: string;

interface Extendable extends Event {
  waitUntil(work: Promise<unknown>): void;
}
interface Fetching extends Extendable {
  request: Request;
  respondWith(response: Promise<Response>): void;
}
interface Worker {
  registration: { scope: string };
  skipWaiting(): Promise<void>;
  clients: { claim(): Promise<void> };
  addEventListener(type: "install" | "activate", work: (event: Extendable) => void): void;
  addEventListener(type: "fetch", work: (event: Fetching) => void): void;
}

const worker = self as unknown as Worker;
const device = new URL(worker.registration.scope).pathname.slice(1); // "" for a phone
const cacheName = device ? `hadir-${device}` : "hadir";
const shell = device ? `/${device}/offline` : "/offline";

const rollTimeout = 6000; // A weak signal fails slowly, so the shell of the roll opens after this time.

/** rollFor returns the shell of the roll, if it replaces the page with a path. */
async function rollFor(path: string): Promise<Response | undefined> {
  if (path === firstPath) return caches.match(firstPath, { cacheName: rollCache, ignoreVary: true });
  if (/^\/groups\/\d+(\/roll-call)?$/.test(path)) return caches.match(rollShell, { cacheName: rollCache, ignoreVary: true });
  return undefined;
}

/**
 * open returns a page, or a shell without a connection. A device, the roll and the check-in also prefer it to an error.
 * A phone is shown the other pages of a proxy, because its user may have to answer them.
 */
async function open(request: Request): Promise<Response> {
  const page = fetch(request).catch(() => Response.error());
  const { pathname } = new URL(request.url);
  const roll = await rollFor(pathname).catch(() => undefined);
  const response = await (roll ? Promise.race([page, new Promise<Response>((done) => setTimeout(done, rollTimeout, roll))]) : page);
  const isProxy = !isFromNode(response);
  const hasShell = device !== "" || roll !== undefined || (isProxy && [firstPath, "/check-in"].includes(pathname));
  const failed = response.type === "error" || (hasShell && response.status >= (isProxy && device ? 400 : 500));
  return (failed && (roll ?? (await caches.match(shell).catch(() => undefined)))) || response;
}

/** cacheShells caches this release's shell. On a teacher's phone, it also replaces the shell of the roll call. */
async function cacheShells(): Promise<void> {
  await cacheShell(cacheName, shell, [], assetsVersion);
  if (device || !(await caches.has(rollCache))) return;
  const aliases = (await rollFor(firstPath)) ? [firstPath] : [];
  await cacheShell(rollCache, rollShell, aliases, assetsVersion);
}

worker.addEventListener("install", (event) => {
  if (`/${device}` !== probeScope) event.waitUntil(cacheShells().then(() => worker.skipWaiting()));
});

worker.addEventListener("activate", (event) => {
  event.waitUntil(worker.clients.claim());
});

worker.addEventListener("fetch", (event) => {
  const { request } = event;
  const { origin, pathname } = new URL(request.url);
  const isCheckIn = request.mode === "navigate" && pathname === "/check-in"; // The staff's first page sends it as a form.
  if ((request.method !== "GET" && !isCheckIn) || origin !== location.origin) return;
  // A certificate that the phone does not trust fails like a lost connection. The way to a new one must stay open.
  if (pathname.startsWith("/certificate")) return;
  if (pathname.includes("/assets/")) {
    event.respondWith(caches.match(request).catch(() => undefined).then((kept) => (kept && isExact(kept) ? kept : fetch(request))));
  } else if (request.mode === "navigate") {
    event.respondWith(open(request));
  }
});
