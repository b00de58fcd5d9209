// The server's clock in the site's time zone. It runs on the monotonic clock of the page,
// so that a phone with a wrong clock still shows the right time.

export class Clock {
  constructor(
    private readonly server: number, // server's time in milliseconds
    private readonly monotonic: number, // performance.now() at that time
    private readonly offset: number, // minutes east of UTC
    private readonly lang: string,
  ) {}

  /** now returns the server's time at a value of performance.now(). */
  now(monotonic: number): number {
    return this.server + (monotonic - this.monotonic);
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

/** clockOf returns a clock that starts at the data-now of an element. */
export function clockOf({ dataset }: HTMLElement): Clock {
  return new Clock(Number(dataset["now"]), performance.now(), Number(dataset["offset"]), document.documentElement.lang);
}
