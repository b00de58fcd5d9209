// The code that the school's unattended devices share: the tablet that reads cards (the kiosk), the screen with the
// gate's QR code, and the wall display. Such a browser is paired: it has signed in as a device, with a pairing code. It
// stores its last state and the server's time, so that it also works offline.
import { ask } from "./ask";
import { keepAwake } from "./awake";
import { Clock } from "./clock";
import { isFromNode } from "./node";
import { optional } from "./optional";
import { recall, remember } from "./storage";
import { abortAfter } from "./timeout";
import { Upkeep } from "./upkeep";

export const responseTimeout = 4000;
export const refreshInterval = 20_000;

/** State contains the fields that the server sends to every kind of device. Times are in milliseconds. */
export interface State {
  name: string;
  now: number;
  offset: number;
  time_is_checked?: boolean; // by a time source
  format?: string; // of a kiosk's card reader. Only the kiosk's own server knows it.
}

/** Paired keeps the server's last state S, and the page's own fields M, in localStorage. */
export class Paired<S extends State, M = object> {
  readonly memory: M & { state?: S; ahead: number }; // ahead is the server's clock minus this browser's
  isTimeUnknown = false; // the server has reported that it does not know the time
  readonly upkeep: Upkeep;
  private serverClock: Clock;

  /** name is the path of the page, without its slash. */
  constructor(private readonly name: string, initial: M) {
    this.memory = { ahead: 0, ...initial, ...recall(name) };
    this.serverClock = this.startClock();
    this.upkeep = new Upkeep(`/${name}`);
    optional(() => navigator.storage?.persist());
  }

  private startClock(): Clock {
    return new Clock(Date.now() + this.memory.ahead, (this.memory.state?.offset ?? 0) / 60_000);
  }

  /** now returns the server's time. */
  now(): number {
    return this.serverClock.now();
  }

  clock(): Clock {
    return this.serverClock;
  }

  remember(): void {
    remember(this.name, this.memory);
  }

  /** refresh reads the state, and returns it if it is new. Without a connection the last state stays. */
  async refresh(query = ""): Promise<S | undefined> {
    void this.upkeep.check();
    const headers = { "X-Hadir-Certificate": this.upkeep.certificate ?? "unknown" };
    const response = await ask(`/${this.name}/state${query}`, { headers, signal: abortAfter(responseTimeout) }).catch(() => undefined);
    this.isTimeUnknown = response?.headers.get("X-Hadir-Time") === "unknown";
    if (!response || !isFromNode(response)) return undefined;
    if (response.status === 401 || response.status === 403) return void location.replace(`/${this.name}`); // the pairing form
    const sent = response.ok ? ((await response.json().catch(() => undefined)) as S | undefined) : undefined;
    if (!sent) return undefined;
    const { format } = this.memory.state ?? {};
    const state = { ...(format && { format }), ...sent };
    Object.assign(this.memory, { state, ahead: state.now - Date.now() });
    this.serverClock = this.startClock();
    this.remember();
    this.upkeep.reloadIfOutdated(response.headers.get("X-Hadir-Assets"));
    return state;
  }
}

/**
 * onResume calls work now, and again after a lost connection, a hidden page, or a change of the server or the
 * certificate. It keeps the screen on.
 */
export function onResume<T>(work: () => T): T {
  keepAwake();
  for (const type of ["online", "hadir:certificate"]) addEventListener(type, work);
  for (const type of ["visibilitychange", "hadir:moved"]) document.addEventListener(type, work);
  return work();
}

export const element = (id: string): HTMLElement => document.getElementById(id) as HTMLElement;

/** write changes the text of an element only if it differs, so that screen readers announce it once. */
export function write(id: string, text: string): void {
  if (element(id).textContent !== text) element(id).textContent = text;
}
