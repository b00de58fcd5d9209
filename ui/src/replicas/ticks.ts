// The demo's Replicas page offers five demonstrations (steps), and ticks those that have succeeded. The browser's tab
// keeps the ticks while the presenter visits other pages.
import { optional } from "../lib/optional";
import type { Step } from "./scene";

const key = "replicas-ticks";

/** readTicks returns the stored steps. A reload clears them, for the presentation that follows a rehearsal. */
export function readTicks(): Set<Step> {
  const [navigation] = performance.getEntriesByType("navigation") as PerformanceNavigationTiming[];
  if (navigation?.type === "reload") saveTicks(new Set());
  return new Set(optional(() => JSON.parse(sessionStorage.getItem(key) ?? "[]") as Step[]));
}

export function saveTicks(steps: Set<Step>): void {
  optional(() => sessionStorage.setItem(key, JSON.stringify([...steps])));
}
