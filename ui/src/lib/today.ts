// A page that was left open overnight must not present yesterday as today.
import { pageClock } from "./clock";

const checkInterval = 1000; // A laptop may wake up without any event.

/** watchInput returns a function that reports whether a reload would discard something that the user has entered. */
export function watchInput(): () => boolean {
  const edited = new Set<Element | null>();
  const note = (type: string, selector: string): void => {
    document.addEventListener(type, ({ target }) => edited.add((target as Element).closest?.(selector)?.closest("form") ?? null), true);
  };
  note("input", '[method="post"]');
  note("hadir:restored", "form");
  note("click", ".roll button");
  return () => [...edited, document.querySelector("[data-sent]")].some((form) => form?.isConnected);
}

/**
 * todayURL returns the URL that shows today in place of a page that was opened on day. If the query names that day, the
 * whole query is dropped, because its other parameters also belong to that day. Any other date stays.
 */
export function todayURL(href: string, day: string): string {
  const url = new URL(href);
  if (url.searchParams.get("date") === day) url.search = "";
  // These parameters belong to the confirmation of yesterday's form.
  for (const name of ["did", "min_index"]) url.searchParams.delete(name);
  return url.href;
}

/**
 * showTodayOnNewDay marks the page as outdated when it is visible on a later day, and reloads it unless it has input or
 * cannot be fetched again. A page without an offline version waits for a server first, so that no error replaces it.
 */
export function showTodayOnNewDay(hasInput: () => boolean): void {
  const data = document.querySelector<HTMLMetaElement>('meta[name="outdated"]');
  if (!data) return;
  const clock = pageClock();
  const day = clock.day(clock.now());
  const notice = Object.assign(document.createElement("a"), { id: "outdated", className: "alert unprinted", textContent: data.content });
  let isReloading = false;

  const reload = (): void => {
    if (isReloading || hasInput() || document.querySelector("[data-no-reload], [data-autoprint]")) return;
    isReloading = true;
    history.replaceState(null, "", notice.href + location.hash);
    location.reload();
  };
  const check = (): void => {
    if (document.hidden || notice.isConnected || clock.day(clock.now()) <= day) return;
    notice.href = data.dataset["href"] ?? todayURL(location.origin + location.pathname + location.search, day);
    document.querySelector("main")?.prepend(notice);

    // The status line (the pulse) is refreshed only when a server responds. The check-in page and the roll call have
    // offline versions, so they reload at once.
    const pulse = document.querySelector(".pulse");
    if (!pulse || document.querySelector(".checkin, .roll")) reload();
    pulse?.addEventListener("hadir:shown", reload);
  };
  document.addEventListener("visibilitychange", check);
  setInterval(check, checkInterval);
}
