// Compares the nodes' histories by their chain hashes.
import type { Replica } from "./replica";

export type Agreement = "same" | "different" | "behind" | "unknown";

export interface History {
  agreement: Agreement;
  seq: number; // the event that was compared, or else the node's last event
  hash: string; // after that event; empty if the node has never responded
  behind: number; // in events
}

/**
 * lagOf returns how many events a node lacks. The nodes respond at different times, so only those events count that
 * another node had reported before this node was asked.
 */
const lagOf = ({ expected, state }: Replica): number => Math.max(0, expected - (state?.seq ?? 0));

/** historyOf compares a node with all nodes that are up to date, at the newest event for which each has a hash. */
export function historyOf(replica: Replica, all: Replica[]): History {
  const { seq = 0, hashes = {} } = replica.state ?? {};
  const own: History = { agreement: "unknown", seq, hash: hashes[seq] ?? "", behind: lagOf(replica) };
  if (!replica.isUp) return own;
  if (own.behind > 0) return { ...own, agreement: "behind" };

  const current = all.filter((other) => other.isUp && lagOf(other) === 0).map(({ state }) => state?.hashes ?? {});
  const shared = Object.keys(hashes).map(Number).filter((event) => current.every((other) => event in other));
  if (current.length < 2 || shared.length === 0) return own;

  const event = Math.max(...shared);
  const hash = hashes[event] ?? "";
  return { ...own, seq: event, hash, agreement: current.every((other) => other[event] === hash) ? "same" : "different" };
}

/** areEqualAt reports whether all nodes have the same history up to an event, and their streams have delivered it. */
export function areEqualAt(seq: number, all: Replica[]): boolean {
  return all.every((replica) => {
    const history = historyOf(replica, all);
    return history.agreement === "same" && history.seq >= seq && replica.streamed >= seq;
  });
}
