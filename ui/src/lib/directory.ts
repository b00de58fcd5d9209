// The directory lists the servers that a page may use when its own server fails. The browser stores the latest one for
// the service worker and its shells. httpapi/pages/page/failover.go is the server's side.
import { openStore, withTimeout } from "./disk";

export interface Server {
  name: string;
  url: string; // an origin, "" for the page's own origin, or a path such as /n/n2 in a demo
}

/** Directory is a record on the browser's disk: its fields must stay readable. */
export interface Directory {
  servers?: Server[];
  via?: string; // the server that has sent the directory
  is_balanced?: boolean; // a second request to the page's own address reaches another server
  is_stale?: boolean; // the server may be cut off from the others
  origin_tag?: string; // proves to the other servers that the page's origin is one of the school's
  token?: string; // replaces the cookie at the other servers
  lang?: string; // of the page, because the other servers receive no cookie that selects it
}

/** Account is the sign-in whose token a directory contains. One browser may have several. */
export type Account = "user" | "kiosk" | "gate" | "wall";

export const accountOf = (path: string): Account => (/^\/(kiosk|gate|wall)(\/|$)/.exec(path)?.[1] as Account | undefined) ?? "user";

export const isOrigin = (url: string): boolean => url.startsWith("http");

/** homeOf returns the URL of the server that a page's path selects. */
export const homeOf = ({ servers = [] }: Directory, path: string): string =>
  servers.find(({ url }) => url && path.startsWith(`${url}/`))?.url ?? "";

/** localURL returns the URL of a response at the page's own origin, whichever server has sent it. */
export function localURL(response: Response): string {
  const { pathname, search } = new URL(response.url);
  return location.origin + pathname + search.replace(/[?&]failover=[^&]*$/, "");
}

const directories = withTimeout(openStore("hadir-servers", "directories"));

/** loadDirectory returns an empty directory if none is stored, or if the disk fails. */
export async function loadDirectory(account: Account): Promise<Directory> {
  return (await directories<Directory | undefined>("readonly", (store) => store.get(account)).catch(console.warn)) ?? {};
}

/** storeDirectory never rejects, because an open page works without the stored directory. */
export async function storeDirectory(account: Account, directory: Directory): Promise<void> {
  await directories("readwrite", (store) => store.put(directory, account)).catch(console.warn);
}
