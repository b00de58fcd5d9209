// The forms of roll calls and lessons that are only on this phone. Each user has at most one for a URL.
import { isOwn, type Owner, type SavedForm, withRoom } from "./confirmedforms";
import { DurableMap, type Layout } from "./durable";
import { copyStore, unsentName } from "./formdisk";
import { recall, remember } from "./storage";

export interface Unsent extends SavedForm {
  isDue: boolean; // the teacher has pressed the button, and no server has decided
  isRefused?: boolean; // a server has refused it, or has a question
}

const layout: Layout<Unsent> = {
  read: () => recall<Record<string, Unsent>>(unsentName) as Record<string, Unsent>,
  write: (forms) => remember(unsentName, forms),
};

// An id is the URL with the owner as its fragment. Version 0.5.0 uses the bare URL, and can send to either.
export const unsentForms = new DurableMap(unsentName, layout, copyStore(unsentName));
export const urlOf = (id: string): string => id.replace(/#.*/, "");

const entriesOf = (owner: Owner): Array<[string, Unsent]> => unsentForms.entries().filter(([, form]) => isOwn(owner, form));

/** unsent returns the forms of a user by their URLs. */
export const unsent = (owner: Owner): Map<string, Unsent> => new Map(entriesOf(owner).map(([id, form]) => [urlOf(id), form]));

/**
 * keep stores a user's form for a URL, or removes it, and reports whether it could. If the storage is full, it deletes
 * old forms that a server has confirmed. The change is on disk only after flushForms.
 */
export function keep(owner: Owner, url: string, form: Unsent | undefined): boolean {
  const { user, school } = owner;
  // Reuse the id of the user's last form for this URL, if there is one.
  const [id] = entriesOf(owner).reverse().find(([id]) => urlOf(id) === url) ?? [`${url}#${user}@${school ?? ""}`];
  return withRoom(() => unsentForms.set(id, form && { ...form, school }));
}
