// The receipt is the panel that a phone shows after a check-in. This module computes its content: the check-in's state
// (its look), and its path from the phone to all nodes.
import type { Detour } from "./failover";
import { type CheckIn, outcome, type Reply } from "./outbox";

/** Decision has the fields that are read from the response to POST /checkins. */
export interface Decision {
  status?: string;
  reason?: string;
  code?: string; // of a refusal
  received_at?: string;
  seq?: number;
  attendance?: Attendance; // of a duplicate: the record that has won
  delta_ms?: number; // of a duplicate: its time minus that of the record
  copies?: Array<{ where: string }>; // of a queued check-in: a node, or redis
  sync?: Sync; // describes the request of this response, which may be a retry
}

interface Attendance {
  timestamp: string;
  first_seen_at: string;
  seq: number;
  node_id: string;
  latitude?: number | null;
  longitude?: number | null;
  accuracy_m?: number | null;
  location_error?: string | null;
  evidence?: { place: string };
}

interface Sync {
  index: number;
  handled_by: string;
  leader: string;
  forwarded: boolean;
  latency_ms: { total: number; forward: number; commit: number };
}

const decisions = ["accepted", "duplicate", "review", "rejected"] as const;

export type Look =
  (typeof decisions)[number] | "returned" | "late" | "uncounted" | "claimed" | "sending" | "recorded" | "waiting" | "refused";

/** decisionOf returns the decision of an answer; undefined while there is none. */
export function decisionOf(answer: unknown): (typeof decisions)[number] | undefined {
  return decisions.find((status) => status === (answer as Decision | undefined)?.status);
}

/**
 * Letter is the user's attendance code, such as "late", for the current part of the school day. The server writes it
 * into the page. Times are in milliseconds.
 */
export interface Letter {
  lateFrom?: string; // from when an arrival is late; absent once the user has arrived
  arrived?: string;
  uncounted?: string; // a check-in after school hours, which has left the user without an arrival
  code?: string;
  late?: string; // minutes
}

/** seenAt returns the time of an accepted arrival, or NaN. */
function seenAt(checkIn: CheckIn): number {
  const d = checkIn.answer as Decision | undefined;
  return checkIn.body.type === "in" && d?.status === "accepted" ? Date.parse(d.attendance?.first_seen_at ?? "") : NaN;
}

/**
 * timeOf returns the time on the receipt. A reversal is a duplicate that counts, because it follows a check-in in the
 * other direction. It shows its own time, and any other duplicate shows that of the record.
 */
export function timeOf(checkIn: CheckIn): number {
  const d = (checkIn.answer ?? {}) as Decision;
  if (d.reason === "reversal" && d.attendance) return Date.parse(d.attendance.timestamp) + (d.delta_ms ?? 0);
  return Date.parse(d.attendance?.first_seen_at ?? d.received_at ?? checkIn.body.client_time);
}

/** codeOf returns the attendance code if it was computed from this check-in, and otherwise undefined. */
export function codeOf(checkIn: CheckIn, letter: Letter): string | undefined {
  return seenAt(checkIn) === Number(letter.arrived) ? letter.code : undefined;
}

/** lookOf returns how the receipt looks. sending is true during the first attempt. */
export function lookOf(checkIn: CheckIn, sending: boolean, letter: Letter = {}): Look {
  if (checkIn.state === "waiting") return sending ? "sending" : "waiting";
  if (checkIn.state !== "decided") return checkIn.state;
  const reason = (checkIn.answer as Decision | undefined)?.reason;
  // A claim is a check-in that was made offline. Only the phone knows its time, so the school may check that.
  if (reason === "offline_claim" || reason === "claim_exists") return "claimed";
  if (reason === "reversal") return checkIn.body.type === "in" ? "returned" : "accepted";
  if (codeOf(checkIn, letter) === "late") return "late";
  if (seenAt(checkIn) === Number(letter.uncounted)) return "uncounted";
  if (seenAt(checkIn) >= Number(letter.lateFrom)) return "recorded"; // it may be late, so wait for the code
  return decisionOf(checkIn.answer) ?? "recorded";
}

/** Progress is a frame of the stream: how many nodes have a decision. */
export interface Progress {
  seq: number;
  applied_on: number;
  of: number;
}

/** Format has what a receipt needs of its page. */
export interface Format {
  text(key: string, ...values: Array<string | number>): string;
  time(ms: number): string;
  distance(metres: number): string;
  hasOneServer: boolean; // the receipt then has no node names and no latency
  isInsecure?: boolean; // the page has no HTTPS, so the browser reports no location
}

/**
 * answerOf returns the last response, and the node that stored the check-in, if that is known. It omits the sync of a
 * retry. For example, n3 queues a check-in, and n2 later returns its decision: n2 and its latency are not on the path.
 */
function answerOf(checkIn: CheckIn): Decision & { receiver: string | undefined } {
  const { sync, ...answer } = (checkIn.answer ?? {}) as Decision;
  const storedBy = answer.status === "accepted" ? answer.attendance?.node_id : answer.copies?.[0]?.where;
  const receiver = storedBy ?? sync?.handled_by;
  const isFirstRequest = sync?.leader && !checkIn.wasQueued && sync.handled_by === receiver;
  return isFirstRequest ? { ...answer, sync, receiver } : { ...answer, receiver: storedBy };
}

const joined = (...parts: Array<string | false | undefined>): string => parts.filter(Boolean).join(" · ");
const wholeMs = (ms: number): number => Math.max(1, Math.round(ms));

/** placeOf returns what a record says about its location, or "" if the page has not asked for one. */
function placeOf(record: Attendance, f: Format): string {
  if (record.location_error && f.isInsecure) return f.text("proof.insecure");
  if (record.location_error) return f.text(record.location_error === "denied" ? "proof.not_shared" : "proof.no_location");
  if (typeof record.latitude !== "number") return "";
  const accuracy = f.distance(record.accuracy_m ?? 0);
  if (record.evidence?.place === "inside") return f.text("proof.inside", accuracy);
  return f.text(record.evidence?.place === "outside" ? "proof.outside" : "proof.located", accuracy);
}

/** viaOf returns the line with the location, the node and the latency of a queued or decided check-in. */
export function viaOf(checkIn: CheckIn, f: Format): string {
  const { status, reason, attendance, sync, receiver } = answerOf(checkIn);
  const record = status === "accepted" ? attendance : undefined;
  const place = record && placeOf(record, f);
  if (f.hasOneServer) return place ?? "";

  const latency = sync && f.text("proof.ms", wholeMs(sync.latency_ms.total));
  if (status === "duplicate" && reason !== "reversal" && attendance) {
    return joined(sync ? f.text("proof.first_now", attendance.node_id, sync.handled_by) : f.text("proof.first", attendance.node_id), latency);
  }
  return joined(place, receiver && f.text("proof.via", receiver), latency);
}

/**
 * detourOf returns the line that says which server has taken a check-in in place of the page's own. It returns undefined
 * if the reply does not change that line.
 */
export function detourOf(checkIn: CheckIn, { status, answer, node = "" }: Reply, detour: Detour | undefined, f: Format): string | undefined {
  const state = outcome(status, answer);
  if (!detour || (state !== "decided" && state !== "recorded")) return undefined;
  if (detour.isHomeSilent && !checkIn.wasQueued) return f.text("proof.moved", detour.home, node);
  const wasQueuedElsewhere = checkIn.wasQueued && answerOf(checkIn).receiver !== detour.home;
  return state === "decided" && !wasQueuedElsewhere ? f.text("proof.moved_queued", detour.home, node) : undefined;
}

/** Step is one stage on the path of a check-in: the phone, the receiving node, the leader, or the copies. */
export interface Step {
  done: boolean;
  name: string;
  note: string;
  look: string; // a class that colours the name
}

/**
 * hueOf returns the class that colours a node's name. The last character selects one of five colours, so n1, n2 and n3
 * differ. nodeHue in pulse.go has the same rule.
 */
export const hueOf = (node: string): string => `hue-${(node.charCodeAt(node.length - 1) + 2) % 5}`;

/** stepsOf returns the path of a check-in. A step is done only after a response or the stream confirms it. */
export function stepsOf(checkIn: CheckIn, madeAt: number, progress: Progress | undefined, f: Format): Step[] {
  const { status, sync, receiver } = answerOf(checkIn);
  const decided = checkIn.state === "decided";
  const atNode = (node: string | undefined, done: boolean, note: string): Step =>
    node && !f.hasOneServer ? { done, name: node, note, look: hueOf(node) } : { done, name: f.text("proof.server"), note, look: "plain" };

  const steps = [
    { done: true, name: f.text("proof.phone"), note: f.time(madeAt), look: "plain" },
    atNode(receiver, decided || checkIn.state === "recorded", f.text("proof.received")),
    atNode(sync?.leader, decided, f.text(sync && !f.hasOneServer ? "proof.leader" : "proof.decided")),
  ];
  if (f.hasOneServer || (decided && status !== "accepted")) return steps; // Other decisions have no progress.

  const copies = decided ? progress : undefined;
  const done = copies !== undefined && copies.applied_on >= copies.of;
  const name = copies ? f.text("proof.share", copies.applied_on, copies.of) : "…";
  return [...steps, { done, name, note: f.text("proof.copies"), look: done ? "good" : "plain" }];
}

/** detailsOf returns the sentences below the path: the measured times, the number, and the recorded coordinates. */
export function detailsOf(checkIn: CheckIn, f: Format): string {
  const { status, seq, attendance, sync } = answerOf(checkIn);
  const sentences = [];
  if (sync && !f.hasOneServer) {
    const [forward, commit] = [wholeMs(sync.latency_ms.forward), wholeMs(sync.latency_ms.commit)];
    sentences.push(sync.forwarded ? f.text("proof.forwarded", forward, commit) : f.text("proof.committed", commit));
  }
  if (seq) sentences.push(f.text("proof.number", seq));
  if (status === "accepted" && typeof attendance?.latitude === "number") {
    sentences.push(f.text("proof.coordinates", attendance.latitude.toFixed(5), attendance.longitude?.toFixed(5) ?? ""));
  }
  return sentences.join(" ");
}
