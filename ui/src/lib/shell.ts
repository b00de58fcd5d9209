// A shell is a page without personal data, which the service worker shows when no server responds.
import { isFromNode } from "./node";

/**
 * rollCache contains the shell of the roll call: under rollShell, and under firstPath if that is the user's home page.
 */
export const rollCache = "hadir-roll";
export const rollShell = "/offline/roll";
export const firstPath = "/";

/** probeScope is the scope of a service worker that is registered only to test the certificate. It has no shell. */
export const probeScope = "/certificate/probe";

/** isExact reports whether an asset has the hash in its URL. A node of another release sends its own file, uncacheable. */
export const isExact = (asset: Response): boolean => !asset.headers.get("Cache-Control")?.includes("no-store");

async function fetchFromNode(path: string): Promise<Response> {
  const response = await fetch(path, { credentials: "same-origin" });
  if (!response.ok || !isFromNode(response)) throw new Error(`${path}: ${response.status}`);
  await response.clone().arrayBuffer(); // An unread body would occupy one of the browser's few connections.
  return response;
}

async function fetchAsset(path: string): Promise<[string, Response]> {
  const response = await fetchFromNode(path);
  if (!isExact(response)) throw new Error(`${path} is from another release`);
  return [path, response];
}

/** replaceAll stores the entries in order, and then deletes all other entries of a cache. */
async function replaceAll(name: string, entries: Map<string, Response>): Promise<void> {
  const cache = await caches.open(name);
  for (const [path, response] of entries) await cache.put(path, response);
  for (const kept of await cache.keys()) {
    if (!entries.has(new URL(kept.url).pathname)) await cache.delete(kept);
  }
}

/**
 * cacheShell replaces the content of a cache by a shell and its assets. It also stores the shell under each path in
 * aliases. It rejects, and leaves the cache unchanged, unless all files are from one release. If version is given, the
 * shell must have that version of the assets.
 */
export async function cacheShell(name: string, shell: string, aliases: string[], version = ""): Promise<void> {
  const page = await fetchFromNode(shell);
  const html = await page.clone().text();
  if (!html.includes(version)) throw new Error(`${shell} is from another release`);

  const assets = [...new Set(html.match(/[/\w]*\/assets\/[^"]+/g) ?? [])];
  const entries = new Map(await Promise.all(assets.map(fetchAsset)));
  for (const path of [shell, ...aliases]) entries.set(path, page.clone()); // An interruption then leaves the old shell whole.
  await replaceAll(name, entries);
}
