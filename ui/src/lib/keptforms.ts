// This phone keeps the forms of roll calls and lessons: unsent forms until a server stores them, and confirmed forms
// for some days, in case a restore from a backup loses them. This module has the operations on both kinds.
import { allConfirmed, confirmedForms, epochOf, isFrom, isOwn, type Owner, type SavedForm } from "./confirmedforms";
import type { DurableMap } from "./durable";
import { labelled, type Server } from "./school";
import { unsentForms, urlOf } from "./unsent";

const diskTimeout = 5000; // A disk that hangs must not stop a form from being sent.

const orAfterTimeout = <T>(work: Promise<T>, fallback: T): Promise<T> =>
  Promise.race([work, new Promise<T>((done) => setTimeout(done, diskTimeout, fallback))]);

async function recover<T extends SavedForm>(forms: DurableMap<T>, server: Server): Promise<string[]> {
  const ids = await forms.recover().catch((error: unknown) => console.warn("cannot read the forms on disk", error));
  for (const [id, form] of forms.entries()) {
    const changed = labelled(server, form, epochOf(form));
    if (changed !== form) forms.set(id, changed);
  }
  return ids ?? [];
}

/**
 * recoverForms brings back the forms that localStorage has lost in a crash, and records the school in forms of version
 * 0.6.0. A page waits for it before it sends or removes a form. It returns the URLs of the unsent forms that it has
 * changed, and never rejects.
 */
export async function recoverForms(server: Server): Promise<string[]> {
  const [ids] = await orAfterTimeout(Promise.all([recover(unsentForms, server), recover(confirmedForms, server)]), [[], []]);
  return ids.map(urlOf);
}

/** flushForms waits for the disk, and reports whether the unsent forms are on it. */
export async function flushForms(): Promise<boolean> {
  const [isOnDisk] = await orAfterTimeout(Promise.all([unsentForms.flush(), confirmedForms.flush()]), [false, false]);
  return isOnDisk;
}

/** onlyOnThisPhone returns the forms of all users of a server's school that the server may lack. */
export function onlyOnThisPhone(server: Server): SavedForm[] {
  // A confirmed form may be missing if a restore has begun a new epoch since, or if its resend has failed in whole or
  // in part.
  const lost = allConfirmed().filter((form) => form.epoch !== server.epoch || (form.refusal ?? form.lostRows) !== undefined);
  // An entry with overruledURL is only a reminder about a form that the server has stored.
  const waiting = unsentForms.entries().flatMap(([, form]) => (form.overruledURL ? [] : form));
  return [...lost, ...waiting].filter((form) => isFrom(server, form));
}

/** forgetForms removes a user's forms, also from the disk. */
export async function forgetForms(owner: Owner): Promise<void> {
  for (const forms of [unsentForms, confirmedForms]) {
    for (const [id, form] of forms.entries()) {
      if (isOwn(owner, form)) forms.set(id, undefined);
    }
  }
  await flushForms();
}
