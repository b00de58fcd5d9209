// The forms of roll calls and lessons that are only on this phone. Each user has at most one for a URL.
import { allConfirmed, type SavedForm, withRoom } from "./confirmedforms";
import { recall, remember } from "./storage";

export interface Unsent extends SavedForm {
  isDue: boolean; // the teacher has pressed the button, and no server has decided
  isRefused?: boolean; // a server has refused it, or has a question
}

const name = "lessons";

// A key is the URL with the user as its fragment. Version 0.5.0 uses the bare URL, and can send to either.
const entries = (): Array<[string, Unsent]> => Object.entries(recall<Record<string, Unsent>>(name)) as Array<[string, Unsent]>;
const entriesOf = (user: string): Array<[string, Unsent]> => entries().filter(([, form]) => form.user === user);
const urlOf = (key: string): string => key.replace(/#.*/, "");

/** onlyOnThisPhone returns the forms of all users that a server may lack in an epoch. */
export function onlyOnThisPhone(epoch: string): SavedForm[] {
  const lost = allConfirmed().filter((form) => form.epoch !== epoch || (form.refusal ?? form.lostRows) !== undefined);
  return [...lost, ...entries().flatMap(([, form]) => (form.overruledURL ? [] : form))];
}

/** unsent returns the forms of a user by their URLs. */
export const unsent = (user: string): Map<string, Unsent> => new Map(entriesOf(user).map(([key, form]) => [urlOf(key), form]));

/** keep stores a user's form for a URL, or removes it, and reports whether it could. Confirmed forms make room. */
export function keep(user: string, url: string, form: Unsent | undefined): boolean {
  const [key] = entriesOf(user).reverse().find(([key]) => urlOf(key) === url) ?? [`${url}#${user}`];
  return withRoom(() => remember(name, { ...recall(name), [key]: form }));
}

export function forgetUnsent(user: string): void {
  remember(name, Object.fromEntries(entries().filter(([, form]) => form.user !== user)));
}
