// Compares the nodes' histories. A node's hash at an event covers all events up to it, so equal hashes mean equal data.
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
 * another node had reported before this node was asked. The leader has all events, even if it shows them a moment later.
 */
const lagOf = ({ expected, state }: Replica): number => (state?.is_leader ? 0 : Math.max(0, expected - (state?.seq ?? 0)));

/**
 * historyOf compares a node with all nodes that are up to date, at the newest event for which each has a hash. A node
 * is behind only if it lacks that event, so its column never shows a later event than the leader's column.
 */
export function historyOf(replica: Replica, all: Replica[]): History {
  const { seq = 0, hashes = {} } = replica.state ?? {};
  const own: History = { agreement: "unknown", seq, hash: hashes[seq] ?? "", behind: lagOf(replica) };
  if (!replica.isUp) return own;

  const current = all.filter((other) => other.isUp && lagOf(other) === 0);
  const lists = current.map(({ state }) => state?.hashes ?? {});
  // event is the newest sequence number that is in every list of hashes.
  const event = Math.max(...Object.keys(lists[0] ?? {}).map(Number).filter((n) => lists.every((list) => n in list)));
  const hash = hashes[event];
  // Nothing can be compared if this node lacks that event, or is the only node that is up to date.
  if (hash === undefined || current.every((other) => other === replica)) return own.behind > 0 ? { ...own, agreement: "behind" } : own;
  return { ...own, seq: event, hash, agreement: lists.every((list) => list[event] === hash) ? "same" : "different" };
}

/** areEqualAt reports whether all nodes have the same history up to an event, and their streams have delivered it. */
export function areEqualAt(seq: number, all: Replica[]): boolean {
  return all.every((replica) => {
    const history = historyOf(replica, all);
    return history.agreement === "same" && history.seq >= seq && replica.streamed >= seq;
  });
}
