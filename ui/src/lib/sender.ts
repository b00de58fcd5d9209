// The sender of a form is the user of its page, together with the school, the epoch and the time of that page. Each
// restore from a backup begins a new epoch.
import type { Owner } from "./confirmedforms";
import type { Fields } from "./fields";
import { currentServer } from "./school";

export interface Sender extends Owner {
  now: number; // the server's time when the page was read
  ahead: number; // the server's clock minus this phone's, in milliseconds
}

const dataOf = (selector: string): DOMStringMap => document.querySelector<HTMLElement>(selector)?.dataset ?? {};

/** readSender returns the sender of a page that a server has rendered. */
export function readSender(): Sender {
  // The time of the page is from its response, and this script may have come seconds later.
  const [response] = performance.getEntriesByType("navigation") as PerformanceNavigationTiming[];
  const receivedAt = Date.now() - Math.round(performance.now() - (response?.responseStart ?? 0));
  const now = Number(dataOf(".printed time")["now"] ?? receivedAt);
  return { user: dataOf("#unsent")["user"] ?? "", ...currentServer(), now, ahead: now - receivedAt };
}

/**
 * originOf returns a form's origin: the school, user, epoch and time of the page from which its ids were read. A server
 * needs them after a restore, when an id may mean another person. earlier is the previous version of the form. If that
 * is from before a restore, so are its ids, and its origin stays.
 */
export function originOf({ user, school, epoch, now }: Sender, earlier: Fields = {}): Fields {
  const { origin_epoch = epoch, origin_time = null } = earlier;
  const readAt = origin_epoch === epoch ? String(now) : origin_time;
  return { ...(school && { origin_school: school }), origin_user: user, origin_epoch, origin_time: readAt };
}
