import { expect, test, vi } from "vitest";
import { forget, remember, watchUser } from "./profile";

const signIn = (user: number): void => remember({ user, offset: 0, ahead: 0 });

test("a page notices that its user has signed out or been replaced in another tab", () => {
  const items = new Map<string, string>();
  vi.stubGlobal("localStorage", { getItem: (key: string) => items.get(key), setItem: items.set.bind(items) });
  signIn(7);
  const hasLeft = watchUser(7);
  expect(hasLeft()).toBe(false);
  forget();
  expect(hasLeft()).toBe(true);
  signIn(8);
  expect(hasLeft()).toBe(true);
  signIn(7);
  expect(hasLeft()).toBe(false);
});

test("a page whose user could not be stored keeps that user", () => {
  vi.stubGlobal("localStorage", { getItem: () => null, setItem: () => undefined });
  signIn(7);
  expect(watchUser(7)()).toBe(false);
});
