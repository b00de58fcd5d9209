// The server's clock in the school's time zone. Pages use it, because the device's own clock may be wrong.
import { recall } from "./profile";

export class Clock {
  private readonly wallStart = Date.now();
  private readonly monotonicStart = performance.now();

  constructor(
    private readonly start: number, // the server's present time in milliseconds
    private readonly offset: number, // minutes east of UTC
    private readonly lang = document.documentElement.lang,
  ) {}

  /**
   * now returns the server's time. The device's monotonic clock stops during sleep, and its wall clock can be set back,
   * so the clock that has advanced further measures the elapsed time.
   */
  now(): number {
    return this.start + Math.max(Date.now() - this.wallStart, performance.now() - this.monotonicStart);
  }

  /** exact returns a time of day with seconds, such as 06.58.14. */
  exact(ms: number): string {
    const time = new Date(ms + this.offset * 60_000).toISOString().slice(11, 19);
    // The browser knows the separator of the language, so a script carries no table of languages.
    return time.replace(/:/g, /\d([.:])/.exec(new Date(0).toLocaleTimeString(this.lang))?.[1] ?? ":");
  }

  /** short returns a time of day without seconds, such as 06.58. */
  short(ms: number): string {
    return this.exact(ms).slice(0, 5);
  }

  /** day returns the local date, such as 2026-11-23. */
  day(ms: number): string {
    return new Date(ms + this.offset * 60_000).toISOString().slice(0, 10);
  }
}

/**
 * pageClock returns a clock that starts at the time in the page, so it must be called while that time is fresh. An
 * offline page contains no time, and continues from the last visit, or else from the device's clock.
 */
export function pageClock(): Clock {
  const data = document.querySelector<HTMLElement>("[data-now]")?.dataset;
  if (data) return new Clock(Number(data["now"]), Number(data["offset"]));

  const { ahead, offset } = recall() ?? { ahead: 0, offset: -new Date().getTimezoneOffset() };
  return new Clock(Date.now() + ahead, offset);
}
