/** abortAfter returns a signal that is aborted after some milliseconds. The oldest browsers lack AbortSignal.timeout. */
export function abortAfter(ms: number): AbortSignal {
  const controller = new AbortController();
  setTimeout(() => controller.abort(), ms);
  return controller.signal;
}

/**
 * growing returns the timeout after some failed attempts. The first is short, because its node may hang.
 * Later ones allow for a weak signal.
 */
export const growing = (first: number, failed: number): number => first * Math.min(failed + 1, 3);

/** later runs work after some milliseconds, and returns a function that cancels it. */
export function later(ms: number, work: () => void): () => void {
  const id = setTimeout(work, ms);
  return () => clearTimeout(id);
}

/** now returns a monotonic time in milliseconds. */
export const now = (): number => performance.now();
