// Warns if the server's clock seems wrong. It compares that clock with the browser's, which a phone gets from its
// network. Both are instants, so the browser's time zone has no effect. They are shown in the school's time zone.
import type { Clock } from "./clock";

const tolerance = 120_000;
const warnTime = 60_000; // how long a warning stays after the response that has caused it

let expiry = 0;

/** differs reports whether the server's time is further from the browser's time than a slow page load explains. */
export const differs = (server: number): boolean => Math.abs(server - Date.now()) > tolerance;

function show(selector: string, shown: boolean): void {
  document.querySelector(selector)?.toggleAttribute("hidden", !shown);
}

/** writeMoment writes the date and the time of an instant into an element. */
function writeMoment(selector: string, clock: Clock, ms: number): void {
  const language = `${document.documentElement.lang}-GB`; // The region only puts the day before the month.
  const dates = new Intl.DateTimeFormat(language, { weekday: "long", day: "numeric", month: "long", year: "numeric", timeZone: "UTC" });
  const text = `${dates.format(new Date(clock.day(ms)))}, ${clock.short(ms)}`;
  const element = document.querySelector(selector);
  if (element && element.textContent !== text) element.textContent = text;
}

/**
 * warn shows or hides the warning that the two clocks differ. server is the time in a response that has just arrived.
 * It is undefined if the server's time needs no check, as when a time source has confirmed it.
 */
export function warn(clock: Clock, server: number | undefined): void {
  const isOff = server !== undefined && differs(server);
  if (isOff) {
    writeMoment("#clock-server", clock, server);
    writeMoment("#clock-device", clock, Date.now());
  }
  show("#clock-warning", isOff);
  clearTimeout(expiry);
  expiry = setTimeout(() => show("#clock-warning", false), warnTime);
}

/**
 * watchClock compares the clocks after each refresh of the pulse (the status line). The page itself may come from a
 * cache, so a difference at the start only triggers a refresh.
 */
export function watchClock(clock: Clock): void {
  const pulse = document.querySelector(".pulse");
  if (!pulse || !document.querySelector("#clock-warning")) return;
  const unchecked = (): number | undefined => {
    const time = pulse.querySelector<HTMLElement>("[data-server-time]")?.dataset["serverTime"];
    return time === undefined ? undefined : Number(time);
  };
  pulse.addEventListener("hadir:shown", () => warn(clock, unchecked()));
  if (differs(unchecked() ?? Date.now())) document.dispatchEvent(new CustomEvent("hadir:refresh"));
}

/**
 * offerDeviceTime offers the browser's time as a correction of the server's clock, on the setup page and the Clock
 * page.
 */
export function offerDeviceTime(clock: Clock): void {
  const isOff = differs(clock.now());
  show("[data-differs]", isOff);

  const form = document.querySelector<HTMLFormElement>("[data-device-time]");
  if (!form) return;
  const isNeeded = isOff || form.dataset["deviceTime"] === "needed";
  show("[data-device-time]", isNeeded);
  show("[data-agrees]", !isNeeded);
  show("[data-device-row]", true);

  const tick = (): void => writeMoment("[data-device-row] strong", clock, Date.now());
  tick();
  setInterval(tick, 1000);
}
