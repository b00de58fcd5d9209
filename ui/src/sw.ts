// The service worker. While the server at its origin is down, it opens pages through another server.
//
// When no server responds, it shows a shell: a cached page without personal data. A phone has a shell for the check-in
// page, and a teacher's phone also has one for the roll call. The tablet that reads cards (the kiosk), the screen with
// the gate's QR code and the wall display each register this worker with their own scope. The first two have a shell.
// Only shells and assets are cached.
import { accountOf, homeOf, isOrigin, loadDirectory, localURL } from "./lib/directory";
import { Failover } from "./lib/failover";
import { isFromNode } from "./lib/node";
import { cacheShell, firstPath, isExact, probeScope, rollCache, rollShell } from "./lib/shell";
import { abortAfter, later, now } from "./lib/timeout";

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
const probeInterval = 3000;

const after = <T>(ms: number, result: T): Promise<T> => new Promise((done) => setTimeout(done, ms, result));

/** rollFor returns the shell of the roll call, if it is cached and can replace the page at path. */
async function rollFor(path: string): Promise<Response | undefined> {
  if (path === firstPath) return caches.match(firstPath, { cacheName: rollCache, ignoreVary: true });
  if (/^\/groups\/\d+(\/roll-call)?$/.test(path)) return caches.match(rollShell, { cacheName: rollCache, ignoreVary: true });
  return undefined;
}

/** whileAlive waits for a response of this origin's server, and returns undefined if that server stops responding. */
async function whileAlive(pending: Promise<Response>): Promise<Response | undefined> {
  const responds = (): Promise<boolean> => fetch("/healthz", { signal: abortAfter(probeInterval) }).then(isFromNode, () => false);
  for (;;) {
    const next = responds().then((isAlive) => (isAlive ? after(probeInterval, "alive" as const) : undefined));
    const result = await Promise.race([pending.catch(() => undefined), next]);
    if (result !== "alive") return result;
  }
}

/** fetchAnywhere is like fetch, but gets the response from another server if the request's own server fails. */
async function fetchAnywhere(request: Request): Promise<Response> {
  const { pathname, search } = new URL(request.url);
  const home = /^\/n\/[^/]+/.exec(pathname)?.[0] ?? "";
  const path = pathname.slice(home.length) + search;
  const body = request.method === "POST" ? await request.clone().blob() : null;
  // Only the original request has the cookies and the redirects of a navigation.
  const own = fetch(request);
  const send = (url: string, init: RequestInit): Promise<Response> => (url === home + path ? own : fetch(url, init));
  const loaded = loadDirectory(accountOf(`/${device}`)).then((directory) => {
    // The paths in a demo's directory are only for a page that has chosen a node.
    const servers = directory.servers?.filter(({ url }) => isOrigin(url) || homeOf(directory, pathname)) ?? [];
    failover.learn({ ...directory, servers, is_balanced: false });
  });
  const failover: Failover = new Failover({ fetch: send, later, now }, home, loaded);

  const first = await failover.ask(path, { method: request.method, headers: { Accept: "text/html, */*" }, body });
  // Another server refuses a page that needs the cookie. The page's own server may still send it, or its own error.
  const isRefused = first.type === "cors" && first.status === 403;
  const response = isRefused ? ((await whileAlive(own)) ?? first) : first;
  if (response.redirected) return Response.redirect(localURL(response), 303);
  // A copy has the URL of the request, which the page's Content-Security-Policy allows.
  return response.type === "cors" ? new Response(response.body, response) : response;
}

/**
 * open fetches a page, and returns a shell instead if there is no connection. A shell also replaces a status of 500 or
 * more on a kiosk, a gate screen and a roll call. On the home and check-in pages, it does so only for a proxy's error.
 *
 * On a kiosk or a gate screen, the shell replaces a proxy's 4xx too. A phone shows that response, because it may be a
 * sign-in page that the user has to fill in.
 */
async function open(request: Request): Promise<Response> {
  const page = fetchAnywhere(request).catch(() => Response.error());
  const { pathname } = new URL(request.url);
  const roll = await rollFor(pathname).catch(() => undefined);
  const response = await (roll ? Promise.race([page, after(rollTimeout, roll)]) : page);
  const isProxy = !isFromNode(response);
  const hasShell = device !== "" || roll !== undefined || (isProxy && [firstPath, "/check-in"].includes(pathname));
  const failed = response.type === "error" || (hasShell && response.status >= (isProxy && device ? 400 : 500));
  return (failed && (roll ?? (await caches.match(shell).catch(() => undefined)))) || response;
}

/** cacheShells caches this release's shell. On a teacher's phone, it also replaces the shell of the roll call. */
async function cacheShells(): Promise<void> {
  if (device === "wall") return;
  await cacheShell(cacheName, shell, [], assetsVersion);
  if (device || !(await caches.has(rollCache))) return;
  const aliases = (await rollFor(firstPath)) ? [firstPath] : [];
  await cacheShell(rollCache, rollShell, aliases, assetsVersion);
}

worker.addEventListener("install", (event) => {
  // A worker with probeScope only tests the certificate, and caches nothing.
  if (`/${device}` !== probeScope) event.waitUntil(cacheShells().then(() => worker.skipWaiting()));
});

worker.addEventListener("activate", (event) => {
  event.waitUntil(worker.clients.claim());
});

worker.addEventListener("fetch", (event) => {
  const { request } = event;
  const { origin, pathname } = new URL(request.url);
  const isCheckIn = request.mode === "navigate" && pathname === "/check-in"; // A staff home page posts to it.
  if ((request.method !== "GET" && !isCheckIn) || origin !== location.origin) return;
  // An untrusted certificate fails like a lost connection. No shell may hide the page that installs a new certificate.
  if (pathname.startsWith("/certificate")) return;
  // An asset comes from the cache, unless the cached file is from another release than its URL names.
  if (pathname.includes("/assets/")) {
    event.respondWith(caches.match(request).catch(() => undefined).then((kept) => (kept && isExact(kept) ? kept : fetchAnywhere(request))));
  } else if (request.mode === "navigate") {
    event.respondWith(open(request));
  }
});
