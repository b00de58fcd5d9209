const span = 3000;

/** Rates measures how fast counters grow, over the last three seconds. */
export class Rates {
  // For each counter: its last value, when that was seen, and its recent increases.
  private readonly steps = new Map<string, { last: number; seen: number; rises: Array<[at: number, by: number]> }>();

  /** of adds the present value of a counter, and returns its growth in a second. A counter may start again at 0. */
  of(name: string, value: number | undefined, now: number): number {
    if (value === undefined) return 0;
    const { last, seen, rises } = this.steps.get(name) ?? { last: value, seen: now, rises: [] };
    const recent = rises.filter(([at]) => now - at < span);
    if (value > last && now - seen < span) recent.push([now, value - last]); // A hidden page takes no samples.
    this.steps.set(name, { last: value, seen: now, rises: recent });
    return (recent.reduce((sum, [, by]) => sum + by, 0) * 1000) / span;
  }
}
