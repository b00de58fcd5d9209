// The location of this phone. It is watched from the moment the page opens, because the
// first fix takes seconds.
import { optional } from "./optional";

export type Place =
  | { state: "seeking" }
  | { state: "found"; latitude: number; longitude: number; accuracy: number }
  | { state: "failed"; why: "denied" | "unavailable" | "timeout" };

/** Location has the fields of a check-in about the location. */
export interface Location {
  latitude?: number;
  longitude?: number;
  accuracy_m?: number;
  location_error?: "denied" | "unavailable" | "timeout";
}

const timeout = 15_000;

/** locationOf returns the location to send with a check-in. */
export function locationOf(place: Place): Location {
  switch (place.state) {
    case "seeking":
      return { location_error: "timeout" };
    case "failed":
      return { location_error: place.why };
    case "found":
      return {
        latitude: Number(place.latitude.toFixed(7)),
        longitude: Number(place.longitude.toFixed(7)),
        accuracy_m: Math.round(place.accuracy * 100) / 100,
      };
  }
}

/** watch calls changed with each new place, until stop is aborted. */
export function watch(changed: (place: Place) => void, stop?: AbortSignal): void {
  const reasons = { 1: "denied", 2: "unavailable", 3: "timeout" } as const;
  const start = (): number =>
    navigator.geolocation.watchPosition(
      ({ coords }) => changed({ state: "found", latitude: coords.latitude, longitude: coords.longitude, accuracy: coords.accuracy }),
      (error) => changed({ state: "failed", why: reasons[error.code as 1 | 2 | 3] ?? "unavailable" }),
      { enableHighAccuracy: true, timeout, maximumAge: 0 },
    );
  const id = isSecureContext ? optional(start) : undefined;
  if (id === undefined) return changed({ state: "failed", why: "unavailable" });
  stop?.addEventListener("abort", () => navigator.geolocation.clearWatch(id));
}

/**
 * watchWhileVisible calls changed with each new place. A browser reports only changes, so the fix of a phone that lies
 * still stays valid. A hidden page gets no reports, so it forgets its fix, and seeks a new one when it is visible again.
 */
export function watchWhileVisible(changed: (place: Place) => void, page: Document = document, start = watch): void {
  let watching: AbortController | undefined;
  const restart = (): void => {
    watching?.abort();
    watching = new AbortController();
    changed({ state: "seeking" });
    if (!page.hidden) start(changed, watching.signal);
  };
  page.addEventListener("visibilitychange", restart);
  restart();
}
