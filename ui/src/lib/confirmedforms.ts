// The roll calls and lessons that a server has confirmed, oldest first. A restore from a backup may lose them, so this
// phone keeps them for three days, or until their user signs out. See resend.ts.
import type { Answer } from "./answers";
import type { Fields } from "./fields";
import { recall, remember } from "./storage";

/** SavedForm is what this phone keeps of any form. */
export interface SavedForm {
  user: string;
  title: string;
  fields: Fields;
  answers?: Answer[] | undefined; // version 0.5.0 has stored none
  refusal?: string | undefined; // the reason for which a server has refused it
  overruledURL?: string | undefined; // it is stored, and this page names the answers that were overruled
}

export interface Confirmed extends SavedForm {
  url: string;
  confirmedAt: number; // for the first time, by this phone's clock
  epoch: string; // in which a server has last decided it
  receipt: string; // by which a server finds that decision
  lostRows?: string[] | undefined; // it is stored without these pupils, whom a restore has lost
}

const name = "confirmed-forms";
const maxAge = 3 * 86_400_000;
const maxNameAge = 7 * 86_400_000;

const write = (forms: Confirmed[]): boolean => remember(name, { forms });
const isSame = (a: Confirmed, b: Confirmed): boolean => a.url === b.url && a.fields["key"] === b.fields["key"];

/** needsAttention reports whether the teacher has yet to read why a form was not stored as she entered it. */
export const needsAttention = (form: Confirmed): boolean => (form.refusal ?? form.overruledURL ?? form.lostRows) !== undefined;

/** allConfirmed returns the forms of all users. */
export const allConfirmed = (): Confirmed[] => recall<{ forms: Confirmed[] }>(name).forms ?? [];

/**
 * expireConfirmed removes the old forms that the server has in its current epoch, unless they need attention. So a form
 * from Friday outlasts a server that is restored on Tuesday.
 */
export function expireConfirmed(epoch: string): void {
  const forms = allConfirmed();
  const kept = forms.filter((form) => form.epoch !== epoch || needsAttention(form) || Math.abs(Date.now() - form.confirmedAt) < maxAge);
  if (kept.length < forms.length) write(kept);
}

/** forgetOldNames removes the pupils' names from week-old forms while no server responds. The forms can still be resent. */
export function forgetOldNames(): void {
  const forms = allConfirmed();
  const isOld = (form: Confirmed): boolean => form.answers !== undefined && !needsAttention(form) && Date.now() - form.confirmedAt >= maxNameAge;
  if (forms.some(isOld)) write(forms.map((form) => (isOld(form) ? { ...form, answers: undefined } : form)));
}

export const confirmed = (user: string): Confirmed[] => allConfirmed().filter((form) => form.user === user);

/** withRoom removes the oldest confirmed forms until store succeeds, and reports whether it did. */
export function withRoom(store: () => boolean): boolean {
  while (!store()) {
    const forms = allConfirmed();
    const oldest = forms.find((form) => !needsAttention(form));
    if (!oldest || !write(forms.filter((form) => form !== oldest))) return false;
  }
  return true;
}

/** addConfirmed appends a form, unless another tab has done that. */
export function addConfirmed(form: Confirmed): void {
  if (!allConfirmed().some((other) => isSame(other, form))) withRoom(() => write([...allConfirmed(), form]));
}

/** updateConfirmed replaces a form in its place. It adds no form. */
export function updateConfirmed(form: Confirmed): void {
  withRoom(() => write(allConfirmed().map((other) => (isSame(other, form) ? form : other))));
}

export function removeConfirmed(form: Confirmed): void {
  write(allConfirmed().filter((other) => !isSame(other, form)));
}

export function forgetConfirmed(user: string): void {
  write(allConfirmed().filter((form) => form.user !== user));
}
