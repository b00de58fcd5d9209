// The phone's disk: IndexedDB.
import type { CheckIn, Store } from "./outbox";

/** Transact runs one request in a transaction. With strict durability it resolves only when the change is on disk. */
type Transact = <T>(mode: IDBTransactionMode, work: (store: IDBObjectStore) => IDBRequest<T>, durability?: IDBTransactionDurability) => Promise<T>;

/** openStore opens a database with one store, and creates both if necessary. */
export function openStore(database: string, name: string, options?: IDBObjectStoreParameters): Transact {
  const opened = new Promise<IDBDatabase>((resolve, reject) => {
    const request = indexedDB.open(database, 1);
    request.onupgradeneeded = () => request.result.createObjectStore(name, options);
    request.onsuccess = () => resolve(request.result);
    request.onerror = () => reject(request.error);
  });
  return async (mode, work, durability = "default") => {
    const tx = (await opened).transaction(name, mode, { durability });
    const request = work(tx.objectStore(name));
    return new Promise((resolve, reject) => {
      tx.oncomplete = () => resolve(request.result);
      tx.onabort = () => reject(tx.error);
    });
  };
}

/** disk returns the store for check-ins. */
export function disk(): Store {
  const taps = openStore("hadir", "taps", { keyPath: "key" }); // keys are ULIDs, which sort by the time of their creation
  return {
    all: () => taps<CheckIn[]>("readonly", (store) => store.getAll()),
    put: async (checkIn) => void (await taps("readwrite", (store) => store.put(checkIn), "strict")),
    remove: (key) => taps("readwrite", (store) => store.delete(key)),
  };
}
