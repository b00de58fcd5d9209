// What an outbox needs of the browser.
import { disk } from "./disk";
import type { CheckIn, Deps } from "./outbox";

/** browser returns the dependencies of an outbox that posts to a path. timeout bounds an attempt, in milliseconds. */
export function browser(path: string, timeout: number, headers?: (checkIn: CheckIn) => Promise<object>): Omit<Deps, "changed"> {
  return {
    store: disk(),
    send: async (checkIn: CheckIn) => {
      const response = await fetch(path, {
        method: "POST",
        headers: { "Content-Type": "application/json", "Idempotency-Key": checkIn.key, ...(await headers?.(checkIn)) },
        body: JSON.stringify(checkIn.body),
        signal: AbortSignal.timeout(timeout),
      });
      const answer: unknown = await response.json().catch(() => undefined);
      return { status: response.status, retryAfter: Math.min(30, Number(response.headers.get("Retry-After")) || 0), answer };
    },
    now: () => Date.now(),
    random: () => Math.random(),
    exclusive: async <T>(work: () => Promise<T>) => {
      if (!("locks" in navigator)) return work();
      return navigator.locks.request(`hadir-drain${path}`, { ifAvailable: true }, (lock) => (lock ? work() : undefined)) as Promise<T | undefined>;
    },
    later: (ms, work) => setTimeout(work, ms),
  };
}
