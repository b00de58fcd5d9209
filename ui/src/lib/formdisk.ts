// Where this phone stores the forms of roll calls and lessons: the unsent forms, and those that a server has confirmed.
// Each of the two names identifies an item in localStorage, and an IndexedDB database with copies that survive a crash.
import { openStore } from "./disk";
import type { Copy, CopyStore } from "./durable";

export const unsentName = "lessons";
export const confirmedName = "confirmed-forms";

export const openCopies = (name: string): ReturnType<typeof openStore> => openStore(`hadir-${name}`, "copies");

export function copyStore(name: string): CopyStore {
  const copies = openCopies(name);
  return {
    all: () => copies<Copy[]>("readonly", (store) => store.getAll()),
    put: (copy) => copies("readwrite", (store) => store.put(copy, copy.id), "strict"),
    remove: (id) => copies("readwrite", (store) => store.delete(id)),
  };
}
