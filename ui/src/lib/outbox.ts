// The queue of check-ins on this phone or kiosk. A check-in is stored here, with its key and
// body, before it is sent, and stays until it is decided. After a crash or a lost
// response the same key and body are sent again, and the cluster counts them once.
//
// Every open page sends, oldest first, and never waits for another page: the browser may
// have frozen that page. Check-ins that the server refuses for good are kept and shown.
import { wait } from "./backoff";
import type { Location } from "./place";
import { ulid } from "./ulid";

export type Direction = "in" | "out";

/** Body is the body of the request. The idempotency key is bound to it, so only `offline` may change: see deliver. */
export interface Body extends Location {
  type?: Direction; // a kiosk may leave it to the schedule
  client_time: string;
  offline?: boolean;
  card?: string;
  card_format?: string;
}

export type State =
  | "waiting" // on this phone; it may not have reached a node
  | "recorded" // stored on a node, not decided
  | "decided" // accepted, duplicate, review or rejected: final
  | "refused"; // the request is invalid or not permitted: a retry cannot help

/** CheckIn is the record on the phone's disk: its fields must stay readable. */
export interface CheckIn {
  key: string;
  owner: number; // user id: several people may sign in on one phone
  school?: string | undefined; // see school.ts. Version 0.6.0 has stored none.
  body: Body;
  gateCode?: string;
  madeAt: number; // by this phone's clock
  tries: number;
  state: State;
  status: number; // of the last response, 0 for none
  answer?: unknown; // body of the last response
  wasQueued?: boolean; // a node has stored it without a decision
}

/** Store keeps check-ins: IndexedDB, or memory in tests. put resolves when the record is on disk. */
export interface Store {
  all(): Promise<CheckIn[]>; // oldest first
  put(checkIn: CheckIn): Promise<void>;
  remove(key: string): Promise<void>;
}

export interface Reply {
  status: number;
  retryAfter: number; // seconds
  answer: unknown;
  node?: string; // that has responded
}

export interface Deps {
  store: Store;
  send(checkIn: CheckIn): Promise<Reply | undefined>; // undefined unless a node has responded
  recover?(): Promise<unknown>; // resolves when requests reach a node that can get decisions
  school?(): string | undefined; // the school that has last responded at this address
  seemsOffline?(): boolean; // only a hint, because a server on the same machine is reachable without a network
  now(): number;
  random(): number;
  changed(checkIn: CheckIn): void;
  failed(error: unknown): void; // of the disk or the script: waiting for a network will not help
  later(ms: number, work: () => void): void;
}

/** Limits are in milliseconds. */
export interface Limits {
  maxWait: number; // between two attempts
  maxDelay: number; // after it, a check-in is sent as one that was made offline
}

const phone: Limits = { maxWait: 60_000, maxDelay: 30_000 };
// Within repeatWithin, a second press repeats the first. A later one may be for another part of the school day.
const repeatWithin = 5 * 60_000;

const isUndecided = ({ state }: CheckIn): boolean => state === "waiting" || state === "recorded";

export class Outbox {
  // failed counts the retries since the last success, for the backoff.
  private failed = 0;
  private draining = false;
  // again is set if drain was called while it was running, so that it makes another pass.
  private again = false;
  private scheduled = false; // a retry
  // These undecided check-ins have been reported to this page, by key. Another page may send and delete them. This page
  // then still sends them, because it needs the decision for its receipt.
  private readonly reported = new Map<string, CheckIn>();

  constructor(private readonly deps: Deps, private readonly owner: number, private readonly limits = phone) {}

  /**
   * add stores a check-in and starts to send it. If a recent one of the same type and card is still
   * waiting, add returns that one and stores nothing.
   */
  async add(body: Body, gateCode = ""): Promise<CheckIn> {
    const now = this.deps.now();
    const repeats = (c: CheckIn): boolean => c.body.type === body.type && c.body.card === body.card && now - c.madeAt < repeatWithin;
    const waiting = (await this.undecided()).find((c) => c.state === "waiting" && repeats(c));
    if (waiting) {
      this.reported.set(waiting.key, waiting);
      void this.drain();
      return waiting;
    }
    const checkIn: CheckIn = { key: ulid(now), owner: this.owner, body, gateCode, madeAt: now, tries: 0, state: "waiting", status: 0 };
    checkIn.school = this.deps.school?.();
    await this.deps.store.put(checkIn);
    this.report(checkIn);
    void this.drain();
    return checkIn;
  }

  /** undecided returns this person's check-ins that are not decided, oldest first. Those for another school wait for it. */
  async undecided(): Promise<CheckIn[]> {
    const school = this.deps.school?.();
    const isOwn = (c: CheckIn): boolean => c.owner === this.owner && (!c.school || !school || c.school === school);
    const stored = (await this.deps.store.all()).map((c) => [c.key, c] as const);
    return [...new Map([...stored, ...this.reported]).values()].filter((c) => isOwn(c) && isUndecided(c));
  }

  /** settle stores a decision that did not come as the response to send. */
  async settle(key: string, answer: unknown): Promise<void> {
    const checkIn = (await this.undecided()).find((c) => c.key === key);
    if (checkIn) await this.finish(checkIn, "decided", answer);
  }

  /**
   * drain sends all undecided check-ins. If the server cannot be reached, it stops and
   * schedules a retry. It may be called at any time: it never runs twice at once.
   */
  async drain(): Promise<void> {
    if (this.draining) {
      this.again = true;
      return;
    }
    this.draining = true;
    try {
      do {
        this.again = false;
        await this.sendAll();
      } while (this.again);
    } catch (error) {
      this.retry(0);
      this.deps.failed(error);
    } finally {
      this.draining = false;
    }
  }

  /**
   * sendAll first sends the check-ins that no node has stored. The recorded ones come last, so that they delay no new
   * one.
   */
  private async sendAll(): Promise<void> {
    const all = await this.undecided();
    for (const checkIn of [...all.filter((c) => c.state === "waiting"), ...all.filter((c) => c.state === "recorded")]) {
      const wasRecorded = checkIn.state === "recorded";
      // A new check-in may be waiting, and goes first in the next pass.
      if (wasRecorded && this.again) return;
      checkIn.tries += 1;
      const reply = await this.deliver(checkIn);
      if (!reply) return this.retry(0);
      checkIn.status = reply.status;
      const state = outcome(reply.status, reply.answer);
      if (state === "later") {
        this.report(checkIn);
        return this.retry(reply.retryAfter * 1000);
      }
      if (state !== "refused") this.failed = 0;
      await this.finish(checkIn, state, reply.answer);
      if (state !== "recorded") continue;
      // The node may be cut off. A resend that is queued again waits, or a node that only seems ready would get a flood.
      if (!wasRecorded) void this.deps.recover?.().then(() => this.drain());
      this.retry(2000); // the stream may be down
      if (wasRecorded) return; // the cluster still has no quorum
    }
  }

  /**
   * deliver sends a check-in. It marks the check-in as offline if it has waited longer than maxDelay, or if an attempt
   * fails while the phone seems to be offline. Without that mark, the time of delivery would count as the arrival.
   *
   * The server binds the key to the first body that it receives, from any page. If it reports key_reused, that body had
   * the opposite mark, so deliver sends it that way to get the decision.
   */
  private async deliver(checkIn: CheckIn): ReturnType<Deps["send"]> {
    if (checkIn.state === "waiting" && this.deps.now() - checkIn.madeAt > this.limits.maxDelay) checkIn.body = { ...checkIn.body, offline: true };
    const reply = await this.deps.send(checkIn);
    if (!reply && checkIn.state === "waiting" && this.deps.seemsOffline?.()) {
      checkIn.body = { ...checkIn.body, offline: true };
      await this.deps.store.put(checkIn).catch(console.error); // maxDelay marks it at the latest
    }
    if ((reply?.answer as { code?: unknown } | undefined)?.code !== "key_reused") return reply;
    checkIn.body = { ...checkIn.body, offline: !checkIn.body.offline };
    return this.deps.send(checkIn);
  }

  /** finish stores the new state of a check-in, and reports it to the page. */
  private async finish(checkIn: CheckIn, state: State, answer: unknown): Promise<void> {
    Object.assign(checkIn, { state, answer });
    if (state === "recorded") checkIn.wasQueued = true;
    // The server keeps decisions. All else is kept here.
    if (state === "decided") await this.deps.store.remove(checkIn.key);
    else await this.deps.store.put(checkIn);
    this.report(checkIn);
  }

  private report(checkIn: CheckIn): void {
    if (isUndecided(checkIn)) this.reported.set(checkIn.key, checkIn);
    else this.reported.delete(checkIn.key);
    this.deps.changed(checkIn);
  }

  private retry(minDelay: number): void {
    if (this.scheduled) return;
    this.scheduled = true;
    this.deps.later(minDelay + wait(this.failed++, this.limits.maxWait, this.deps.random()), () => {
      this.scheduled = false;
      void this.drain();
    });
  }
}

/**
 * outcome returns what a response means for a check-in. The status "review", with which a check-in waits for approval
 * by staff, counts as a decision.
 */
export function outcome(status: number, answer?: unknown): "recorded" | "decided" | "refused" | "later" {
  if (status === 202) return (answer as { status?: unknown } | undefined)?.status === "review" ? "decided" : "recorded";
  // The check-in was accepted (201), is a duplicate (409), or was rejected (422).
  if (status === 201 || status === 409 || status === 422) return "decided";
  // An expired session, a timeout, a rate limit and a failed node are temporary. Other client errors are final.
  if (status === 401 || status === 408 || status === 429 || status >= 500 || status < 400) return "later";
  return "refused";
}
