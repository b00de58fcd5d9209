// The forms of rolls and lessons that are only on this phone. They have ids of pupils and no names. Signing out removes
// them.
import type { Fields } from "./fields";
import { recall, remember } from "./storage";

export interface Unsent {
  user: string;
  title: string;
  fields: Fields;
  isDue: boolean; // the teacher has pressed the button, and no server has decided
  isRefused?: boolean; // a server has refused it in the background, or has a question
  overruledURL?: string; // it is stored, and this page names the answers that were overruled
}

const name = "lessons";

const entries = (): Array<[string, Unsent]> => Object.entries(recall<Record<string, Unsent>>(name)) as Array<[string, Unsent]>;

/** unsent returns the forms of a user by their URLs. */
export const unsent = (user: string): Map<string, Unsent> => new Map(entries().filter(([, form]) => form.user === user));

/** unsentTitles returns the titles of the forms that signing out would lose. */
export const unsentTitles = (): string[] => entries().flatMap(([, form]) => (form.overruledURL ? [] : form.title));

/** keep stores the form of a URL, or removes it. */
export function keep(url: string, form: Unsent | undefined): void {
  remember(name, { ...recall(name), [url]: form });
}

export function forgetUnsent(): void {
  remember(name, {});
}
