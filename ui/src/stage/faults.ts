// The Servers page shows when each node has failed and returned. This module collects these faults. The demo reports
// the faults that it has caused or observed. All others follow from which nodes answer, and from the elections.
import type { Election, Member, Summary } from "./summary";

/**
 * Kind is what has happened to a node. The demo reports the first four kinds. A "silent" node has stopped responding. A
 * "replaced" node has lost the leadership for no known reason.
 */
export type Kind = "killed" | "frozen" | "ended" | "cut" | "silent" | "replaced";

export interface Fault {
  node: string;
  kind: Kind;
  at: number;
  until: number; // when the node was back; Infinity while it is not
  behind?: number | undefined; // events that it lacked then, if the page has seen its return
  caughtUp?: number | undefined; // when it had them; Infinity while it has not
}

/** lastingOf returns the nodes that have a lasting fault of one of the kinds. */
export const lastingOf = (faults: Fault[], ...kinds: Kind[]): Set<string> =>
  new Set(faults.filter(({ kind, until }) => until === Infinity && kinds.includes(kind)).map(({ node }) => node));

/** slack is the maximum time between the last contact with a node and its failure. */
export const slack = 2000;
const maxSilent = 20;
const maxRestart = 5 * 60_000;

const overlap = (a: Fault, b: Fault): boolean => a.node === b.node && a.at <= b.until && b.at <= a.until;

/** endsWith reports whether a fault may have caused an election. */
export const endsWith = (f: Fault, e: Election): boolean => e.lost - slack <= f.at && f.at <= e.at;

interface Return {
  behind?: number;
  seq?: number; // newest event at the return
  caughtUp?: number;
}

export class Faults {
  private silent: Fault[] = [];
  private readonly returns = new Map<string, Return>(); // by node, of its last fault that the page has seen open

  /** update returns all faults, the oldest first. known are those of the demo. */
  update(s: Summary, known: Fault[], now: number): Fault[] {
    if (s.verdict !== "unreachable") for (const member of s.members) this.listen(member, now);
    this.silent = this.silent.filter((f) => s.members.some(({ id }) => id === f.node)); // A node may have been removed.
    // Merge the demo's faults with the silences that they do not explain, and correct their times by the elections.
    const silent = this.silent.filter((f) => !known.some((k) => overlap(f, k)));
    const seen = s.elections.reduce(sharpen, [...known.map((f) => endAtStart(f, s.members)), ...silent].sort((a, b) => a.at - b.at));
    // An election without a known cause implies a fault of the former leader.
    const unexplained = s.elections.filter((e) => e.former && !Number.isNaN(e.called) && !seen.some((f) => endsWith(f, e)));
    const all = [...seen, ...unexplained.map((e) => faultOf(e, s.members, seen))].sort((a, b) => a.at - b.at);
    // Only the last fault of each node is followed until the node has caught up.
    return all.map((f, i) => (all.slice(i + 1).some((later) => later.node === f.node) ? f : this.follow(f, s, now)));
  }

  /** listen notes when a node stops answering, and when it answers again. */
  private listen(member: Member, now: number): void {
    const open = this.silent.find((f) => f.node === member.id && f.until === Infinity);
    if (open && member.up) open.until = startAfter(member, open.at) ?? now;
    if (open || member.up || Number.isNaN(member.heard)) return;
    this.silent = [...this.silent.slice(1 - maxSilent), { node: member.id, kind: "silent", at: member.heard, until: Infinity }];
  }

  /** follow adds how a node has caught up after its last fault. */
  private follow(f: Fault, s: Summary, now: number): Fault {
    const member = s.members.find(({ id }) => id === f.node);
    if (!member || f.kind === "replaced") return f;
    if (f.until === Infinity) {
      // The node may catch up before the report of its return arrives, so the largest lag of this fault counts.
      const last = this.returns.get(f.node);
      const before = last?.seq === undefined ? (last?.behind ?? 0) : 0;
      this.returns.set(f.node, { behind: Math.max(before, s.seq - member.seq) });
      return f;
    }

    const back = this.returns.get(f.node);
    if (!back) return f;
    // The node has caught up once it follows the current leader, and has all events that existed at its return.
    back.seq ??= s.seq;
    const follows = member.up && s.leader !== "" && member.term >= (s.elections[s.elections.length - 1]?.term ?? 0);
    if (follows && member.seq >= back.seq) back.caughtUp ??= Math.max(now, f.until);
    return { ...f, behind: back.behind, caughtUp: back.caughtUp ?? Infinity };
  }
}

/** startAfter returns when a node's process has started, if that was after the time at. */
function startAfter(member: Member | undefined, at: number): number | undefined {
  const started = Date.parse(member?.started_at ?? "");
  return started > at ? started : undefined;
}

/**
 * endAtStart moves the end of a fault back to the start of the node's process. The demo's probe may notice a restart
 * late, even after the election that the restart has made possible.
 */
function endAtStart(f: Fault, members: Member[]): Fault {
  const started = startAfter(members.find(({ id }) => id === f.node), f.at) ?? Infinity;
  return f.kind === "ended" && f.until < Infinity ? { ...f, until: Math.min(f.until, started) } : f;
}

/**
 * sharpen corrects the time of the leader's fault that has caused an election. faults are sorted by time.
 *
 * A fault that a probe has found may be dated a second early or late, even after the election. The winner knows better:
 * the leader failed between its last heartbeat and the call of the election. A time that the demo reports is kept if it
 * lies between these, and the time of a kill or a cut is always exact.
 */
function sharpen(faults: Fault[], e: Election): Fault[] {
  const cause = faults.find((f) => f.node === e.former && f.at <= e.lost + slack && f.until > e.lost);
  if (!cause || cause.kind === "killed" || cause.kind === "cut" || Number.isNaN(e.called)) return faults;
  if (cause.kind !== "silent" && e.lost <= cause.at && cause.at <= e.called) return faults;
  return faults.map((f) => (f === cause ? { ...f, at: e.lost } : f));
}

/** faultOf returns the fault before an election that the page has not seen coming. */
function faultOf(e: Election, members: Member[], seen: Fault[]): Fault {
  const started = startAfter(members.find(({ id }) => id === e.former), e.lost) ?? Infinity;
  // A much later start may have had another cause, and so has one after a further fault.
  const isRestart = started - e.at < maxRestart && !seen.some((f) => f.node === e.former && f.at > e.at);
  return { node: e.former, at: e.lost, kind: isRestart ? "silent" : "replaced", until: isRestart ? started : e.at };
}
