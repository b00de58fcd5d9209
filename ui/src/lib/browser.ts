// Connects an Outbox to the browser's IndexedDB, fetch and timers.
import { ask, failover } from "./ask";
import { disk } from "./disk";
import { isFromNode } from "./node";
import type { CheckIn, Deps } from "./outbox";
import { abortAfter, later } from "./timeout";

/** unlessOffline throws an error of fetch again, unless it stands for a lost network or a timeout. */
function unlessOffline(error: Error): undefined {
  if (!/^(Type|Abort|Network)Error$/.test(error.name)) throw error;
}

/** browser returns the dependencies of an outbox that posts to a path. timeout bounds an attempt, in milliseconds. */
export function browser(path: string, timeout: number, headers?: (checkIn: CheckIn) => Promise<object>): Omit<Deps, "changed" | "failed"> {
  return {
    store: disk(),
    send: async (checkIn: CheckIn) => {
      const request = {
        method: "POST",
        // An invalid header is a TypeError like a lost network, so it has to fail before fetch.
        headers: new Headers({ "Content-Type": "application/json", "Idempotency-Key": checkIn.key, ...(await headers?.(checkIn)) }),
        body: JSON.stringify(checkIn.body),
        signal: abortAfter(timeout),
      };
      const response = await ask(path, request).catch(unlessOffline);
      if (!response || !isFromNode(response)) return undefined;
      const answer: unknown = await response.json().catch(() => undefined);
      const retryAfter = Math.min(30, Number(response.headers.get("Retry-After")) || 0);
      return { status: response.status, retryAfter, answer, node: response.headers.get("X-Hadir-Node") ?? "" };
    },
    recover: () => failover().recover(),
    now: () => Date.now(),
    random: () => Math.random(),
    later,
  };
}
