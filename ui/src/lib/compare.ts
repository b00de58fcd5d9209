// Compares the server's clock with that of the browser, which a phone gets from its network.
import { clockOf } from "./clock";

const tolerance = 120_000;

/** differs reports whether two clocks are further apart than a slow page explains. */
export const differs = (server: number, device: number): boolean => Math.abs(server - device) > tolerance;

/** compareClocks shows the warning of a page if the clocks differ, and prepares the form that corrects the server. */
export function compareClocks(server: HTMLElement): void {
  const clock = clockOf(server);
  const isOff = differs(clock.now(performance.now()), Date.now());
  const show = (selector: string, shown: boolean): void => {
    document.querySelector(selector)?.toggleAttribute("hidden", !shown);
  };
  show("[data-differs]", isOff);

  const form = document.querySelector<HTMLFormElement>("[data-device-time]");
  const time = document.querySelector("[data-device-row] strong");
  if (!form || !time) return;
  const isNeeded = isOff || form.dataset["deviceTime"] === "needed";
  show("[data-device-time]", isNeeded);
  show("[data-agrees]", !isNeeded);
  show("[data-device-row]", true);

  const language = document.documentElement.lang === "en" ? "en-GB" : "id";
  const dates = new Intl.DateTimeFormat(language, { weekday: "long", day: "numeric", month: "long", year: "numeric", timeZone: "UTC" });
  const tick = (): void => {
    time.textContent = `${dates.format(new Date(clock.day(Date.now())))}, ${clock.short(Date.now())}`;
  };
  tick();
  setInterval(tick, 1000);
  form.addEventListener("submit", () => ((form.elements.namedItem("device") as HTMLInputElement).value = String(Date.now())));
}
