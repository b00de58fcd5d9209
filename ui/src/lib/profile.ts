// The last user of this phone, for the check-in page without a connection. It has no
// name and no secret: the server authenticates the user when a check-in arrives.
import * as storage from "./storage";

export interface Profile {
  user: number;
  school?: string | undefined; // of that user
  offset: number; // of the school's time zone from UTC, in minutes
  ahead: number; // server's clock minus this phone's, in milliseconds
  locate?: boolean; // the school has outlined its grounds, so a check-in includes the phone's location
  unsent?: boolean; // a check-in is only on this phone
}

export function remember(profile: Profile): void {
  storage.remember("profile", profile);
}

export function recall(): Profile | undefined {
  const profile = storage.recall<Profile>("profile");
  return profile.user ? (profile as Profile) : undefined;
}

export function forget(): void {
  storage.remember("profile", {});
}

/**
 * watchUser returns a function that reports whether a user has since signed out, or been replaced, in another tab.
 * Without storage, that function always returns false.
 */
export function watchUser(user: number): () => boolean {
  const isLast = (): boolean => recall()?.user === user;
  const wasLast = isLast();
  return () => wasLast && !isLast();
}
