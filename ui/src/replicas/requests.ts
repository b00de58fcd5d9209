// The requests that the buttons of the demo's Replicas page send.
import { abortAfter } from "../lib/timeout";
import type { Server } from "../stage/demo";
import type { Report } from "./audience";
import type { Decision } from "./replica";

export interface Pupil {
  id: number;
  name: string;
  // type is the direction, "in" or "out", with which the pupil's next check-in is not a duplicate.
  type: string;
}

/** Reply is the response to a check-in. */
export interface Reply {
  status: Decision | "queued" | "failed";
  http: number; // 0 without a response
  node: string; // that responded; empty if no node did
  ms: number;
  record?: number | undefined;
  forwardedTo?: string | undefined;
  queuedAt?: number;
}

/** Failure is a request that has not succeeded. http is 0 without a response, and code names a problem. */
export class Failure extends Error {
  constructor(readonly http: number, readonly code = "") {
    super(`request failed with status ${http}`);
  }
}

const timeout = 20_000;

async function call<T>(method: string, path: string): Promise<T> {
  const unanswered = (): never => {
    throw new Failure(0);
  };
  const response = await fetch(path, { method, signal: abortAfter(timeout), cache: "no-store" }).catch(unanswered);
  if (response.status === 401) location.assign("/");
  if (!response.ok) {
    const problem = (await response.json().catch(() => undefined)) as { code?: string } | undefined;
    throw new Failure(response.status, problem?.code);
  }
  return (await response.json().catch(unanswered)) as T;
}

/**
 * reservePupils returns sample pupils for this page. The demo's simulated school morning sends no check-ins for them.
 */
export async function reservePupils(count: number): Promise<Pupil[]> {
  return (await call<{ pupils: Pupil[] }>("POST", `/demo/pupils?count=${count}`)).pupils;
}

export const startFailingJob = (): Promise<unknown> => call("POST", "/api/v1/demo/failing-job");

export const readAudience = (): Promise<Report> => call("GET", "/demo/audience");

export const cutOff = (node: string): Promise<unknown> => call("PUT", `/demo/cuts/${node}`);

export const endCut = (node: string): Promise<unknown> => call("DELETE", `/demo/cuts/${node}`);

/** readCuts returns the nodes that are cut off, each with the value of performance.now() when its cut began. */
export async function readCuts(): Promise<Map<string, number>> {
  const { cuts } = await call<{ cuts: Array<{ node: string; for_ms: number }> }>("GET", "/demo/cuts");
  return new Map(cuts.map(({ node, for_ms }) => [node, performance.now() - for_ms]));
}

/** Roster lists the demo's servers, and the changes that are possible now. */
export interface Roster {
  servers: Server[];
  can_add: boolean;
  removable: string[];
}

export const readRoster = (): Promise<Roster> => call("GET", "/demo/servers");

export const addServer = (): Promise<unknown> => call("POST", "/demo/servers");

export const removeServer = (node: string): Promise<unknown> => call("DELETE", `/demo/servers/${node}`);

interface Body {
  status: Decision | "queued" | number; // A problem contains its HTTP status.
  received_at?: string;
  attendance?: { id: number };
  sync?: { leader: string; forwarded: boolean };
}

/** checkIn sends a check-in once. Without a node, the load balancer chooses one. */
export async function checkIn(node: string, pupil: Pupil, key: string): Promise<Reply> {
  const start = performance.now();
  const response = await fetch(`${node && `/n/${node}`}/api/v1/checkins`, {
    method: "POST",
    headers: { "Content-Type": "application/json", "Idempotency-Key": key },
    body: JSON.stringify({ user_id: pupil.id, type: pupil.type }),
    signal: abortAfter(timeout),
  }).catch(() => undefined);
  const reply = { http: response?.status ?? 0, node: response?.headers.get("X-Hadir-Node") ?? "", ms: performance.now() - start };

  const body = (await response?.json().catch(() => undefined)) as Body | undefined;
  if (typeof body?.status !== "string") return { ...reply, status: "failed" };
  if (body.status === "queued") return { ...reply, status: "queued", queuedAt: Date.parse(body.received_at ?? "") };
  return { ...reply, status: body.status, record: body.attendance?.id, forwardedTo: body.sync?.forwarded ? body.sync.leader : undefined };
}
