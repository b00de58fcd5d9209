// Lets a page move to another server. A school with several servers loads this script before all others. It installs
// the Failover that lib/ask.ts uses, and keeps its directory up to date.
import { directoryHeader, offerServers, shared } from "./lib/ask";
import { accountOf, type Directory, homeOf, isOrigin, loadDirectory, storeDirectory } from "./lib/directory";
import { Failover } from "./lib/failover";
import { optional } from "./lib/optional";
import { dropLeftCookie } from "./lib/tabs";
import { later, now } from "./lib/timeout";

const homeInterval = 10_000; // between attempts to return to the page's own server

const account = accountOf(location.pathname);
const meta = document.querySelector<HTMLMetaElement>('meta[name="servers"]');
const first = JSON.parse(meta?.content ?? "{}") as Directory;
// The page's Content-Security-Policy allows exactly the origins of these links.
const links = [...document.querySelectorAll<HTMLElement>("#other-servers [data-origin]")];
let stored: string | undefined; // what the last stored directory says

const isAllowed = (url: string): boolean => !isOrigin(url) || links.some((link) => link.dataset["origin"] === url);

function use(directory: Directory, start?: string): void {
  const { servers = [] } = directory;
  failover.learn({ ...directory, servers: servers.filter(({ url }) => isAllowed(url)) }, start);
  for (const link of links) link.hidden = servers.length > 0 && !servers.some(({ url }) => url === link.dataset["origin"]);
}

/** learn uses and stores a directory that a server has just sent. */
function learn(sent: Directory, start?: string): void {
  const directory = { ...sent, lang: document.documentElement.lang };
  use(directory, start);
  if (directory.is_stale && directory.servers) void failover.recover();
  // Each response has another token, and all of them are valid equally long.
  const essence = JSON.stringify([directory.servers, directory.origin_tag]);
  if (essence !== stored) void storeDirectory(account, directory);
  stored = essence;
}

async function fetchAndLearn(url: string, init: RequestInit): Promise<Response> {
  const response = await fetch(url, init);
  const sent = JSON.parse(response.headers.get(directoryHeader) ?? "null") as Directory | null;
  // The pairing form of a device polls the pulse, whose token is that of the signed-in user.
  if (!sent || accountOf(new URL(url, location.href).pathname) !== account) return response;
  if (!isOrigin(url)) shared.hadirLacksServer = !(sent.servers ?? []).every((server) => isAllowed(server.url));
  learn(sent);
  return response;
}

// A shell has no directory, because the browser caches it for all users.
const loaded = meta ? undefined : loadDirectory(account).then((directory) => stored ?? use(directory));
const home = homeOf(first, location.pathname);
const moved = (): unknown => document.dispatchEvent(new Event("hadir:moved"));
const failover = new Failover({ fetch: fetchAndLearn, later, now, moved, stranded: offerServers }, home, loaded);
shared.hadirFailover = failover;

if (meta) learn(first, first.via);
else if (links.length > 0) void failover.recover();
setInterval(() => document.hidden || void failover.returnHome(), homeInterval);

dropLeftCookie();

// The service worker opens a page through another server while its own server is down.
if (first.token && account === "user") optional(() => navigator.serviceWorker?.register("/sw.js"));
