// Stores data in IndexedDB, which these scripts call the disk. It works around browsers in which IndexedDB hangs or
// loses its connection.
import type { CheckIn, Store } from "./outbox";

/** Transact runs one request in a transaction. With strict durability it resolves only when the change is on disk. */
type Transact = <T>(mode: IDBTransactionMode, work: (store: IDBObjectStore) => IDBRequest<T>, durability?: IDBTransactionDurability) => Promise<T>;

const openTimeout = 2000; // Safari may never answer
const diskTimeout = 3000; // This leaves time for a second attempt to open.

/**
 * openStore opens a database with one store, and creates both if necessary. Safari closes the connections of pages in
 * the background, so a transaction that fails is repeated once on a new one.
 */
export function openStore(database: string, name: string, options?: IDBObjectStoreParameters): Transact {
  let connection: IDBDatabase | undefined;
  const open = (): Promise<IDBDatabase> =>
    new Promise((resolve, reject) => {
      const request = indexedDB.open(database, 1);
      request.onupgradeneeded = () => request.result.createObjectStore(name, options);
      request.onsuccess = () => resolve(request.result);
      request.onerror = () => reject(request.error);
      setTimeout(reject, openTimeout, new Error(`cannot open ${database}: timed out`));
    });
  const transact: Transact = async (mode, work, durability = "default") => {
    connection ??= await open();
    const tx = connection.transaction(name, mode, { durability });
    const request = work(tx.objectStore(name));
    tx.commit(); // An automatic commit waits for this page, so a frozen page would block the store for all other pages.
    return new Promise((resolve, reject) => {
      tx.oncomplete = () => resolve(request.result);
      tx.onabort = () => reject(tx.error);
    });
  };
  return (...all) =>
    transact(...all).catch(() => {
      connection?.close();
      connection = undefined;
      return transact(...all);
    });
}

/**
 * withTimeout rejects a transaction that takes too long, although it may still complete later. Until then, further
 * transactions are rejected at once. A page that was frozen before its commit blocks the store until it wakes up.
 */
export function withTimeout(transact: Transact): Transact {
  let overdue: Promise<unknown> | undefined;
  return (...all) =>
    new Promise((resolve, reject) => {
      if (overdue) return reject(new Error("cannot use the disk: an earlier transaction is overdue"));

      const result = transact(...all);
      const timer = setTimeout(() => {
        overdue = result;
        reject(new Error("cannot use the disk: timed out"));
      }, diskTimeout);
      void result.then(resolve, reject).then(() => {
        clearTimeout(timer);
        if (overdue === result) overdue = undefined;
      });
    });
}

/** disk returns the store for check-ins. */
export function disk(): Store {
  const taps = withTimeout(openStore("hadir", "taps", { keyPath: "key" })); // The keys are ULIDs, which sort by time.
  return {
    all: () => taps<CheckIn[]>("readonly", (store) => store.getAll()),
    put: async (checkIn) => void (await taps("readwrite", (store) => store.put(checkIn), "strict")),
    remove: (key) => taps("readwrite", (store) => store.delete(key)),
  };
}
