// The receipt of a check-in: its state, and the proof from the phone to all nodes.
import type { CheckIn } from "./outbox";

/** Decision has the fields that are read from the response to POST /checkins. */
export interface Decision {
  status?: string;
  reason?: string;
  code?: string; // of a refusal
  received_at?: string;
  attendance?: { timestamp: string; first_seen_at: string; seq: number };
  sync?: { index: number; seq: number };
}

const decisions = ["accepted", "duplicate", "review", "rejected"] as const;

export type Look = (typeof decisions)[number] | "late" | "claimed" | "sending" | "recorded" | "waiting" | "refused";

/** decisionOf returns the decision of an answer; undefined while there is none. */
export function decisionOf(answer: unknown): (typeof decisions)[number] | undefined {
  return decisions.find((status) => status === (answer as Decision | undefined)?.status);
}

/** Letter is what the server has judged about the present session. Times are in milliseconds. */
export interface Letter {
  lateFrom?: string; // only until there is an arrival
  arrived?: string;
  code?: string;
  late?: string; // minutes
}

/** seenAt returns the time of an accepted arrival, or NaN. */
function seenAt(checkIn: CheckIn): number {
  const d = checkIn.answer as Decision | undefined;
  return checkIn.body.type === "in" && d?.status === "accepted" ? Date.parse(d.attendance?.first_seen_at ?? "") : NaN;
}

/** codeOf returns the code of the letter if the check-in is its arrival. */
export function codeOf(checkIn: CheckIn, letter: Letter): string | undefined {
  return seenAt(checkIn) === Number(letter.arrived) ? letter.code : undefined;
}

/** lookOf returns how the receipt looks. sending is true during the first attempt. */
export function lookOf(checkIn: CheckIn, sending: boolean, letter: Letter = {}): Look {
  if (checkIn.state === "waiting") return sending ? "sending" : "waiting";
  if (checkIn.state !== "decided") return checkIn.state;
  const reason = (checkIn.answer as Decision | undefined)?.reason;
  if (reason === "offline_claim" || reason === "claim_exists") return "claimed";
  if (codeOf(checkIn, letter) === "late") return "late";
  if (seenAt(checkIn) >= Number(letter.lateFrom)) return "recorded"; // never green before the server has judged it
  return decisionOf(checkIn.answer) ?? "recorded";
}

/** Progress is a frame of the stream: how many nodes have a decision. */
export interface Progress {
  seq: number;
  applied_on: number;
  of: number;
}

export interface Step {
  done: boolean;
  label: string;
  time: string;
}

/** stepsOf returns the steps of a check-in. text and time format for the page. */
export function stepsOf(
  checkIn: CheckIn,
  madeAt: number,
  progress: Progress | undefined,
  text: (key: string, ...values: Array<string | number>) => string,
  time: (ms: number) => string,
): Step[] {
  const d = (checkIn.answer ?? {}) as Decision;
  const decided = checkIn.state === "decided";
  const received = d.received_at ?? (d.status === "accepted" ? d.attendance?.timestamp : undefined);
  const steps = [
    { done: true, label: text("proof.pressed"), time: time(madeAt) },
    { done: decided || checkIn.state === "recorded", label: text("proof.received"), time: received ? time(Date.parse(received)) : "" },
    { done: decided, label: d.sync ? text("proof.confirmed", d.sync.seq) : text("proof.unconfirmed"), time: "" },
  ];
  if (decided && progress) {
    steps.push({ done: progress.applied_on >= progress.of, label: text("proof.copied", progress.applied_on, progress.of), time: "" });
  } else if (!decided || d.status === "accepted") { // other decisions have no progress
    steps.push({ done: false, label: text("proof.uncopied"), time: "" });
  }
  return steps;
}
