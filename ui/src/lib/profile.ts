// The last user of this phone, for the check-in page without a connection. It has no
// name and no secret: the server authenticates the user when a check-in arrives.

export interface Profile {
  user: number;
  offset: number; // of the site's time zone from UTC, in minutes
  ahead: number; // server's clock minus this phone's, in milliseconds
  locate?: boolean; // the school has an area
  unsent?: boolean; // a check-in is only on this phone
}

const storageKey = "hadir-profile";

export function remember(profile: Profile): void {
  localStorage.setItem(storageKey, JSON.stringify(profile));
}

export function recall(): Profile | undefined {
  const text = localStorage.getItem(storageKey);
  return text === null ? undefined : (JSON.parse(text) as Profile);
}

export function forget(): void {
  localStorage.removeItem(storageKey);
}
