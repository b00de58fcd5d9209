import { expect, test } from "vitest";
import { locationOf, type Place, watchWhileVisible } from "./place";

const found = { state: "found", latitude: -6.20091234567, longitude: 106.8451, accuracy: 18.004 } as const;

test("a fix is sent rounded, and a missing one as an error", () => {
  expect(locationOf(found)).toEqual({ latitude: -6.2009123, longitude: 106.8451, accuracy_m: 18 });
  expect(locationOf({ state: "failed", why: "denied" })).toEqual({ location_error: "denied" });
  expect(locationOf({ state: "seeking" })).toEqual({ location_error: "timeout" });
});

test("a hidden page forgets its fix, and seeks a new one when it is visible again", () => {
  const page = Object.assign(new EventTarget(), { hidden: false });
  const watches: Array<{ report: (place: Place) => void; stop: AbortSignal | undefined }> = [];
  const states: string[] = [];
  const setHidden = (hidden: boolean) => {
    page.hidden = hidden;
    page.dispatchEvent(new Event("visibilitychange"));
  };
  watchWhileVisible((place) => states.push(place.state), page as Document, (report, stop) => void watches.push({ report, stop }));
  watches[0]?.report(found);

  setHidden(true);
  expect(states).toEqual(["seeking", "found", "seeking"]);
  expect(watches.map(({ stop }) => stop?.aborted)).toEqual([true]);

  setHidden(false);
  watches[1]?.report(found);
  expect(states.at(-1)).toBe("found");
  expect(watches.map(({ stop }) => stop?.aborted)).toEqual([true, false]);
});
