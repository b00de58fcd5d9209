// A scene is all that the Servers page knows at one moment. This module also finds the last failover in it. A fault is
// a failure of one node, from the time at to the time until. The morning is the demo's report on its simulated
// check-ins, and a gap is the time in which none of them was recorded.
import type { Gap, Morning } from "./demo";
import { endsWith, type Fault, slack } from "./faults";
import type { Election, Summary } from "./summary";

export interface Scene {
  now: number;
  summary: Summary;
  faults: Fault[]; // oldest first
  isDemo: boolean;
  isProxied: boolean; // the browser reaches the nodes through a load balancer
  morning: Morning | undefined;
}

/** Failover is the newest fault with what has followed it. */
export interface Failover {
  at: number;
  faults: Fault[]; // those that began together, or while there was no leader
  lost: number | undefined; // since when there was no leader; undefined if the leader stayed
  leader: string; // at that time; "" if there was none
  election: Election | undefined; // that it has caused
  gap: Gap | undefined;
}

export const together = 1000; // Faults that lie closer count as one.

/** failoverOf returns the newest fault, with the faults, the election and the gap that belong to it. */
export function failoverOf(scene: Scene): Failover | undefined {
  const { summary, faults, morning } = scene;
  const last = faults[faults.length - 1];
  if (!last) return undefined;
  const cause = causeOf(scene, last);
  // The failover begins with the fault that has removed the leader, or else with the newest fault.
  const burst = faults.filter((f) => f.at > (cause ?? last).at - together);
  const at = burst[0]?.at ?? last.at;
  const next = summary.elections.find((e) => e.at > last.at);
  // A leader that was frozen for a moment leads on, and the next election has another cause.
  const election = next && (cause ? burst.some((f) => f.until > next.lost - slack) : endsWith(last, next)) ? next : undefined;

  // The demo's gap belongs to this failover if it began by the newest fault, and still lasts or ended after the first.
  const gap = morning?.gap;
  const isOpen = gap?.recorded === false && morning?.state !== "checked";
  const hasGap = gap && gap.at <= last.at && (isOpen || (gap.recorded && gap.at + gap.ms >= at));
  return { at, faults: burst, lost: cause?.at, leader: leaderAt(summary.elections, at), election, gap: hasGap ? gap : undefined };
}

/**
 * causeOf returns the first fault that has removed the leader or its majority, and that still lasted when the fault
 * last began. It returns undefined if the leader was not affected.
 */
function causeOf(scene: Scene, last: Fault): Fault | undefined {
  const { faults, summary } = scene;
  const since = summary.elections.filter((e) => e.at <= last.at).pop()?.at ?? -Infinity;
  const leader = leaderAt(summary.elections, last.at);
  const lacksMajority = (at: number): boolean => {
    const voters = votersAt(scene, at);
    const away = voters.filter((id) => faults.some((f) => f.node === id && f.at <= at && at < f.until));
    return away.length > 0 && 2 * away.length >= voters.length;
  };
  return faults.find((f) => f.at >= since && f.until > last.at && (f.node === leader || lacksMajority(f.at)));
}

/**
 * votersAt returns the nodes that were voters at a time, so that a later change of the members does not alter the story
 * of an outage. For the time before the page was opened, a node counts as added if its process started later without a
 * fault that explains the start.
 */
function votersAt({ faults, summary }: Scene, at: number): string[] {
  const isAddedLater = (id: string): boolean => {
    const started = Date.parse(summary.members.find((member) => member.id === id)?.started_at ?? "");
    return started > at && !faults.some((f) => f.node === id && f.at <= started);
  };
  return summary.seats.filter(({ id, from, until }) => from <= at && at < until && !isAddedLater(id)).map(({ id }) => id);
}

/** leaderAt returns who led at a time, as far as the elections show it. */
export const leaderAt = (elections: Election[], at: number): string =>
  elections.filter((e) => e.at <= at).pop()?.leader ?? elections[0]?.former ?? "";

export const awayOf = ({ summary }: Scene): string[] => summary.members.filter(({ up }) => !up).map(({ id }) => id);

/** lastFault returns the last fault of a node. */
export const lastFault = ({ faults }: Scene, node: string): Fault | undefined => faults.filter((f) => f.node === node).pop();

export const isFrozen = (scene: Scene, node: string): boolean => {
  const f = lastFault(scene, node);
  return f?.kind === "frozen" && f.until === Infinity;
};

/** waitingOf returns how many check-ins have no decision. */
export const waitingOf = ({ summary, morning }: Scene): number =>
  morning?.state === "running" ? morning.waiting : summary.members.reduce((sum, member) => sum + (member.up ? member.outbox : 0), 0);
