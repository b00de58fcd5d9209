// Measures for how long a page has been running without a break. Timers stop while a tablet sleeps, so a long pause
// between two ticks is a break.

const maxPause = 90_000; // A browser may slow a timer down to one tick a minute.

export class Uptime {
  private last: number;
  private total = 0;

  /** now returns the wall clock's milliseconds. Unlike performance.now, that clock also advances during sleep. */
  constructor(private readonly now: () => number) {
    this.last = now();
  }

  /** tick records that the page is running, and returns the seconds since its last break. Call it regularly. */
  tick(): number {
    const pause = this.now() - this.last;
    this.last += pause;
    this.total = pause > maxPause ? 0 : this.total + Math.max(pause, 0);
    return Math.floor(this.total / 1000);
  }
}
