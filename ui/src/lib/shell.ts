// A shell is a page without personal data, which the service worker shows when no server responds.
import { isFromNode } from "./node";

/** The cache with the shell of the roll. It has that under firstPath, too, if the roll is the user's first page. */
export const rollCache = "hadir-roll";
export const rollShell = "/offline/roll";
export const firstPath = "/";

/** cacheShell caches a shell and the assets that it names, and deletes all other entries. */
export async function cacheShell(name: string, shell: string, ...aliases: string[]): Promise<void> {
  const response = await fetch(shell, { credentials: "same-origin" });
  if (!response.ok || !isFromNode(response)) throw new Error(`${shell}: ${response.status}`);
  const text = await response.clone().text();
  const files = [...new Set(text.match(/[/\w]*\/assets\/[^"]+/g) ?? [])];
  const paths = [shell, ...aliases];

  const cache = await caches.open(name);
  await cache.addAll(files);
  for (const path of paths) await cache.put(path, response.clone());
  for (const kept of await cache.keys()) {
    const path = new URL(kept.url).pathname;
    if (!paths.includes(path) && !files.includes(path)) await cache.delete(kept);
  }
}
