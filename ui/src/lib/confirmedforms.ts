// The roll calls and lessons that a server has confirmed, oldest first. A restore from a backup may lose them, so this
// phone keeps them for three days, or until their user signs out. See resend.ts.
import type { Answer } from "./answers";
import { DurableMap, type Layout } from "./durable";
import type { Fields } from "./fields";
import { confirmedName, copyStore } from "./formdisk";
import { belongsTo, type Labelled, type Server } from "./school";
import { recall, remember } from "./storage";

/** Owner is a user of a school. In another school, the same id is another person. */
export interface Owner extends Server {
  user: string;
}

/** SavedForm is what this phone keeps of any form. */
export interface SavedForm extends Labelled {
  user: string;
  title: string;
  fields: Fields;
  answers?: Answer[] | undefined; // version 0.5.0 has stored none
  refusal?: string | undefined; // the reason for which a server has refused it
  // overruledURL is set if the server has stored the form, but has kept other entries instead of some of its answers.
  // It is the URL of the page that lists those answers.
  overruledURL?: string | undefined;
}

export interface Confirmed extends SavedForm {
  url: string;
  epoch: string; // the epoch in which a server has last decided it; every restore begins a new one
  confirmedAt: number; // the time of that decision, by this phone's clock
  receipt: string; // identifies that decision to a server
  // lostRows lists the pupils whose rows the server has skipped, because a restore has lost these pupils.
  lostRows?: string[] | undefined;
}

const maxAge = 3 * 86_400_000;
const maxNameAge = 7 * 86_400_000;

const idOf = (form: Confirmed): string => `${form.url}#${form.fields["key"] ?? ""}`;

const layout: Layout<Confirmed> = {
  read: () => Object.fromEntries(allConfirmed().map((form) => [idOf(form), form])),
  write: (forms) => remember(confirmedName, { forms: Object.values(forms) }),
};

export const confirmedForms = new DurableMap(confirmedName, layout, copyStore(confirmedName));

/** epochOf returns the last epoch that a form is known from, or "" for a form of version 0.5.0. */
export const epochOf = (form: SavedForm & { epoch?: string }): string => form.epoch || (form.fields["origin_epoch"] ?? "");

/** isFrom reports whether a form belongs to the server's school. */
export const isFrom = (server: Server, form: SavedForm): boolean => belongsTo(server, form, epochOf(form));
export const isOwn = (owner: Owner, form: SavedForm): boolean => form.user === owner.user && isFrom(owner, form);

/** needsAttention reports whether the teacher has yet to read why a form was not stored as she entered it. */
export const needsAttention = (form: Confirmed): boolean => (form.refusal ?? form.overruledURL ?? form.lostRows) !== undefined;

/** allConfirmed returns the forms of all users and schools. */
export const allConfirmed = (): Confirmed[] => recall<{ forms: Confirmed[] }>(confirmedName).forms ?? [];

/**
 * expireConfirmed removes the old forms that the server has in its current epoch, unless they need attention. So a form
 * from Friday outlasts a server that is restored on Tuesday.
 */
export function expireConfirmed(epoch: string): void {
  for (const form of allConfirmed()) {
    if (form.epoch === epoch && !needsAttention(form) && Math.abs(Date.now() - form.confirmedAt) >= maxAge) removeConfirmed(form);
  }
}

/** forgetOldNames removes the pupils' names from week-old forms while no server responds. The forms can still be resent. */
export function forgetOldNames(): void {
  const isOld = (form: Confirmed): boolean => form.answers !== undefined && !needsAttention(form) && Date.now() - form.confirmedAt >= maxNameAge;
  for (const form of allConfirmed().filter(isOld)) updateConfirmed({ ...form, answers: undefined });
}

export const confirmed = (owner: Owner): Confirmed[] => allConfirmed().filter((form) => isOwn(owner, form));

/**
 * withRoom calls store until it succeeds, and frees space by removing the oldest confirmed form after each failure. It
 * keeps forms that need attention. It reports whether store has succeeded.
 */
export function withRoom(store: () => boolean): boolean {
  while (!store()) {
    const oldest = allConfirmed().find((form) => !needsAttention(form));
    if (!oldest || !removeConfirmed(oldest)) return false;
  }
  return true;
}

const isKept = (form: Confirmed): boolean => idOf(form) in layout.read();

/** addConfirmed appends a form, unless another tab has done that. */
export function addConfirmed(form: Confirmed): void {
  if (!isKept(form)) withRoom(() => confirmedForms.set(idOf(form), form));
}

/** updateConfirmed replaces a form in its place. It adds no form. */
export function updateConfirmed(form: Confirmed): void {
  withRoom(() => !isKept(form) || confirmedForms.set(idOf(form), form));
}

/** removeConfirmed reports whether it could remove a form. */
export const removeConfirmed = (form: Confirmed): boolean => confirmedForms.set(idOf(form), undefined);
