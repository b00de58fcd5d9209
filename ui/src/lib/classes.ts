// A copy of the teacher's classes on this phone, so that she can take a roll call offline. It contains the pupils'
// names and ids, and the times of the sessions.
import { optional } from "./optional";
import type { Sender } from "./sender";
import { cacheShell, firstPath, rollCache, rollShell } from "./shell";
import { recall, remember } from "./storage";
import { abortAfter } from "./timeout";

export interface Pupil {
  id: number;
  name: string;
  initials: string;
  hue: number;
}

/**
 * Roll is the roll call of a class for one session: a part of the school day, such as the morning. Its times are in
 * milliseconds, by the server's clock.
 */
export interface Roll {
  url: string; // of its form
  group: string; // with the session, if the day has several
  date: string;
  day: string; // the date in words
  session: number;
  // The roll call can be taken from opens on, and the session is over at ends.
  opens: number;
  ends: number;
  until: number; // the end of its day or its night
  is_taken: boolean;
  pupils: number[];
}

export interface Classes extends Sender {
  is_first: boolean; // the roll call is the teacher's home page
  pupils: Pupil[];
  rolls: Roll[]; // in the order of time
}

const name = "classes";
const maxAge = 7 * 86_400_000;
const timeout = 15_000;

/** keptClasses returns the classes. It removes those that are too old, also after this phone's clock was set back. */
export function keptClasses(): Classes | undefined {
  const kept = recall<Classes>(name) as Classes;
  if (!kept.rolls) return undefined;
  if (Math.abs(Date.now() + kept.ahead - kept.now) < maxAge) return kept;
  forgetClasses();
  return undefined;
}

export function forgetClasses(): void {
  remember(name, {});
  optional(() => self.caches?.delete(rollCache));
}

/**
 * refreshClasses fetches the classes, and caches the offline page that shows them. It does nothing in a browser without
 * a service worker, which could not open that page.
 */
export async function refreshClasses(): Promise<void> {
  if (!("caches" in self && "serviceWorker" in navigator)) return;
  const response = await fetch("/offline/classes", { signal: abortAfter(timeout) });
  if (!response.ok) throw new Error(String(response.status));
  const classes = (await response.json()) as Classes;
  if (!classes.rolls) return forgetClasses();

  const ahead = classes.now - Date.now();
  await navigator.serviceWorker.register("/sw.js");
  await cacheShell(rollCache, rollShell, classes.is_first ? [firstPath] : []);
  remember(name, { ...classes, ahead });
}

/** openRolls returns the sessions of today that have opened. The first is the one that the teacher most likely wants. */
export function openRolls(rolls: Roll[], now: number): Roll[] {
  // A roll call that is still to be taken comes first, and then a session that is still running.
  const rank = (roll: Roll): number => Number(roll.is_taken) * 2 + Number(now >= roll.ends);
  return rolls.filter((roll) => roll.opens <= now && now < roll.until).sort((a, b) => rank(a) - rank(b) || a.opens - b.opens);
}

/** markTaken notes that a server has stored the roll with a URL. */
export function markTaken(url: string): void {
  const classes = keptClasses();
  const roll = classes?.rolls.find((roll) => roll.url === url);
  if (!classes || !roll) return;
  roll.is_taken = true;
  remember(name, classes);
}
