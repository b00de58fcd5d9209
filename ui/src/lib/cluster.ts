// The state of the cluster from the views of its nodes. A node leads if it responds and a view of the highest term
// names it.
import type { Lane, Lead } from "./lanes";

export interface NodeView {
  id: string;
  voter: boolean;
  reachable: boolean;
  seq: number;
  started_at?: string | null;
  stall?: string; // why its work stands still
  damaged?: boolean;
}

export interface View {
  node_id: string;
  leader_id: string | null;
  term: number;
  can_lose: number;
  nodes: NodeView[];
  elections: Array<{ leader: string; at: string }>; // newest first
}

/** Poll is the last view of a node, with times of the page's monotonic clock. */
export interface Poll {
  view: View | undefined;
  answered: number; // time of the last response; 0 for never
  asked: number; // time at which the last request ended, with or without a response
}

/**
 * viewsFromOne derives the views of all nodes from that of one node, for a page without a
 * front. Nodes that this node can reach are assumed to have the same view.
 */
export function viewsFromOne(view: View): Array<[id: string, view: View | undefined]> {
  return view.nodes.map((node) => [node.id, node.id === view.node_id || node.reachable ? { ...view, node_id: node.id } : undefined]);
}

export type Verdict = "healthy" | "fragile" | "electing" | "stalled" | "stopped" | "unreachable";

/** answers reports whether the node responded to the last request. */
const answers = (poll: Poll): boolean => poll.view !== undefined && poll.answered > 0 && poll.answered === poll.asked;

/**
 * isCurrent reports whether a failure still describes the cluster: its node has not started again, and no other node
 * is down.
 */
export function isCurrent(failure: { node: string; at: number }, all: Map<string, Poll>): boolean {
  const own = all.get(failure.node)?.view?.nodes.find((node) => node.id === failure.node);
  const restarted = Date.parse(own?.started_at ?? "") > failure.at;
  return !restarted && [...all].every(([id, poll]) => id === failure.node || answers(poll));
}

/** summarize returns the state of the cluster. */
export function summarize(all: Map<string, Poll>) {
  const alive = new Map([...all].flatMap(([id, poll]): Array<[string, View]> => (answers(poll) ? [[id, poll.view as View]] : [])));
  const views = [...alive.values(), ...[...all.values()].flatMap(({ view }) => view ?? [])];
  const members = new Map<string, NodeView>();
  for (const view of views) for (const node of view.nodes) if (!members.has(node.id) || node.id === view.node_id) members.set(node.id, node);
  const voters = [...members.values()].filter((node) => node.voter);
  const quorum = Math.floor(voters.length / 2) + 1;
  const countUp = (): number => voters.filter((node) => alive.has(node.id)).length;
  // The page's own connection may be slow. So check-ins have stopped only if the nodes miss each other, too.
  if (countUp() < quorum) {
    for (const [id, view] of [...alive.values()].flatMap(viewsFromOne)) if (view && !alive.has(id)) alive.set(id, view);
  }
  const up = countUp();
  const term = Math.max(0, ...[...alive.values()].map((view) => view.term));
  const leading = [...alive.values()].find((view) => view.term === term && view.leader_id && alive.has(view.leader_id));
  // A node that was restarted does not know the earlier terms.
  const elections = views.filter((view) => view.term === term).map((view) => view.elections).sort((a, b) => b.length - a.length)[0];
  const stalls = [...members.values()].filter((node) => (node.stall || node.damaged) && alive.has(node.id));
  // Damage comes first: it may be the cause of a stall.
  const stalled = stalls.find((node) => node.damaged) ?? stalls.find((node) => node.id === leading?.leader_id) ?? stalls[0];
  const verdict = ((): Verdict => {
    if (alive.size === 0) return "unreachable";
    if (up < quorum) return "stopped";
    if (stalled) return "stalled";
    if (!leading) return "electing";
    return leading.can_lose > 0 || voters.length === 1 ? "healthy" : "fragile";
  })();
  return {
    verdict,
    stalled,
    leader: leading?.leader_id ?? "",
    canLose: up - quorum,
    lanes: [...members.values()].map(({ id, seq }): Lane => ({ id, seq, up: alive.has(id) })).sort((a, b) => a.id.localeCompare(b.id, "en", { numeric: true })),
    leads: (elections ?? []).map(({ leader, at }): Lead => ({ leader, at: Date.parse(at) })).reverse(),
  };
}
