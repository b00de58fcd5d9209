// Stores values in localStorage. A page works without them if the storage is full or blocked.
import { optional } from "./optional";

export function recall<T extends object>(name: string): Partial<T> {
  return optional(() => JSON.parse(localStorage.getItem(`hadir-${name}`) ?? "{}") as Partial<T>) ?? {};
}

/** remember reports whether the value is stored. */
export function remember(name: string, value: object): boolean {
  const write = (): boolean => {
    localStorage.setItem(`hadir-${name}`, JSON.stringify(value));
    return true;
  };
  return optional(write) ?? false;
}
