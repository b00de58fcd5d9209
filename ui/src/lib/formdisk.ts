// Where this phone stores forms. Each name is that of an item in localStorage, and of a database with its copies.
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
