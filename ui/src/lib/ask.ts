// Sends a page's requests. In a school with several servers, failover.ts has installed a Failover, which all bundles of
// the page share. The document then receives the event hadir:moved when requests go to another server.
import type { Failover } from "./failover";

type Servers = Pick<Failover, "ask" | "detourTo" | "isAtHome" | "recover" | "socket" | "watch">;

export const shared = globalThis as { hadirFailover?: Failover; hadirLacksServer?: boolean };

/** directoryHeader repeats the directory (see directory.ts) in the responses that a page polls. */
export const directoryHeader = "X-Hadir-Servers";

/** oneServer never finds another server. It is for a page that was loaded while the school had only one. */
export const oneServer: Servers = {
  ask: async (path, init) => {
    const response = await fetch(path, init);
    if (response.headers.get(directoryHeader)?.includes('"via"')) shared.hadirLacksServer = true;
    return response;
  },
  detourTo: () => undefined,
  isAtHome: true,
  recover: () => new Promise(() => undefined),
  socket: (path) => [path, []],
  watch: () => () => undefined,
};

export const failover = (): Servers => shared.hadirFailover ?? oneServer;

/** ask is like fetch, for a request that is safe to repeat. It moves to another server if necessary. */
export const ask = (path: string, init: RequestInit): Promise<Response> => failover().ask(path, init);

/**
 * lacksServer reports whether the page's own server has named a server that the page cannot use, because it was added
 * after the page was loaded. A reload corrects that.
 */
export const lacksServer = (): boolean => Boolean(shared.hadirLacksServer) && failover().isAtHome;

/** canOpenPages reports whether a link leads to a page. While the page's server is down, that needs the service worker. */
export const canOpenPages = (): boolean => failover().isAtHome || Boolean(navigator.serviceWorker?.controller);

/** offerServers shows or hides the other servers' addresses. They are of no use to a phone without a network. */
export function offerServers(isOffered: boolean): void {
  const notice = document.querySelector<HTMLElement>("#other-servers:not([data-stays])");
  if (notice) notice.hidden = !(isOffered && navigator.onLine && notice.querySelector("[data-origin]:not([hidden])"));
}
