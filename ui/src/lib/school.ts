// Decides to which school a stored entry belongs. A browser separates its storage only by address, and a new school, a
// new demo or an empty spare server may take over an address. The entries of other schools are neither sent, shown nor
// deleted, because their own school may still be restored.
//
// An entry is a check-in or a form that the browser keeps. An epoch identifies one history of a school's data: each
// restore from a backup begins a new epoch.

/** Server describes the school that responds at this address. */
export interface Server {
  school?: string | undefined; // survives restores; undefined on a page without a status line
  epoch: string; // changes with each restore
  isRestored?: boolean; // the school has had an earlier epoch
}

/** Labelled is the part of a stored entry that identifies its school. Entries of version 0.6.0 have only an epoch. */
export interface Labelled {
  school?: string | undefined;
  otherSchools?: string[]; // to which an entry without a school is known not to belong
}

/** currentServer returns the server that the page's status line describes. An open page refreshes that line. */
export function currentServer(): Server {
  const data = document.querySelector<HTMLElement>("[data-history]")?.dataset ?? {};
  return { school: data["school"], epoch: data["history"] ?? "", isRestored: "restored" in data };
}

/**
 * belongsTo reports whether an entry from an epoch belongs to a server's school.
 *
 * If the entry or the server names no school, the epoch decides. A school that was never restored has had only one
 * epoch. A restored school cannot list its epochs, because its backup may be older than an earlier restore. It
 * therefore gets every entry that is not known to belong to another school.
 */
export function belongsTo(server: Server, entry: Labelled, epoch: string): boolean {
  if (entry.school && server.school) return entry.school === server.school;
  if (!epoch || epoch === server.epoch) return true;
  return Boolean(server.isRestored) && !entry.otherSchools?.includes(server.school ?? "");
}

/** labelled records the result of belongsTo, so that no restore changes it. It returns the entry itself if nothing is new. */
export function labelled<T extends Labelled>(server: Server, entry: T, epoch: string): T {
  const { school } = server;
  if (entry.school || !school || !epoch) return entry;
  if (epoch === server.epoch) return { ...entry, school };

  const { otherSchools = [] } = entry;
  return server.isRestored || otherSchools.includes(school) ? entry : { ...entry, otherSchools: [...otherSchools, school] };
}
