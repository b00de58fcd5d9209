// Derives the state of the cluster from the views of its nodes. A view is one node's report on all nodes, and views may
// disagree. A node counts as the leader if it responds, and a view of the highest term names it. All times are in
// milliseconds of the server's clock.

export interface NodeView {
  id: string;
  http: string;
  state: string;
  voter: boolean;
  replica?: boolean; // it will never vote
  reachable: boolean;
  last_contact_ms: number | null;
  seq: number;
  lag: number;
  outbox: number;
  received?: number;
  started_at: string | null;
  stall?: string; // why its work stands still
  damaged?: boolean;
}

/** View is the response of /api/v1/cluster. */
export interface View {
  node_id: string;
  leader_id: string | null;
  term: number;
  nodes: NodeView[];
  elections: Array<{ term: number; leader: string; former?: string; called_at?: string; at: string; leaderless_ms: number }>;
  refusals?: Array<{ node_id: string; cause: string }>;
  candidate_since?: string;
  now: string; // when the node made the view, by its own clock
  as_of: string | null;
  stale: boolean;
  isDerived?: boolean; // from the view of another node
}

/** Poll is the last view of a node. */
export interface Poll {
  view: View | undefined;
  at: number; // when the node made the view, which may be long before it arrived
  answers: boolean; // the last request got a response
}

/** Member is a node with the newest figures that are known of it. */
export interface Member extends NodeView {
  up: boolean;
  downAt: number; // the time of the first summary in which it was down; NaN while it is up
  missed: number; // since when it answers this page, but has lost the other nodes; NaN if it has not
  isCutOff: boolean; // missed is more than maxDelay ago, or the demo has cut the node off
  term: number; // 0 if it is unknown
  heard: number; // when it last answered; NaN if that is unknown
  candidate: number; // since when it stands for election; NaN if it does not
}

export interface Election {
  term: number;
  leader: string;
  former: string; // "" if it is unknown
  lost: number; // when the former leader was last heard
  called: number; // NaN without the times of the winner
  at: number;
  seen: number; // when it appeared on the open page; NaN for an earlier one
}

const maxElections = 50;
const maxDelay = 2000; // the longest time that a visible page needs to learn of an election

/**
 * Verdict is the cluster's health status. "fragile" means that one more failure would cost the quorum, and "stopped"
 * that the quorum is lost. "stalled" means that a node runs but is stuck, and "unreachable" that no node responds.
 */
export type Verdict = "healthy" | "fragile" | "electing" | "stalled" | "stopped" | "unreachable";

/** Link is the connection that one node opens to another. */
type Link = [from: string, to: string];

/** Seat is a period in which a node was a voter. from is -Infinity if it began before the page was opened. */
export interface Seat {
  id: string;
  from: number;
  until: number; // Infinity while it lasts
}

export interface Summary {
  at: number; // of the newest view
  verdict: Verdict;
  leader: string; // "" for none
  voters: number;
  seats: Seat[]; // also those that have ended while the page was open
  // canLose is how many more voters may fail. It is negative without a quorum.
  canLose: number;
  members: Member[]; // by name
  stalled: Member | undefined;
  blocked: Link | undefined; // a link that fails although both of its nodes run
  diverged: string[]; // the running nodes whose histories contradict each other
  elections: Election[]; // oldest first
  seq: number; // newest event
}

/** viewsFromOne derives the views of the nodes that one node can reach. They are assumed to have the same view. */
export function viewsFromOne(view: View): Array<[id: string, view: View | undefined]> {
  const of = (id: string): View => (id === view.node_id ? view : { ...view, node_id: id, candidate_since: "", isDerived: true });
  return view.nodes.map(({ id, reachable }) => [id, id === view.node_id || reachable ? of(id) : undefined]);
}

/**
 * summarize returns the state of the cluster. away are the nodes that the demo has killed or frozen, and cut are those
 * that it has cut off. The elections of the last summary stay, because a node forgets them when it ends.
 */
export function summarize(polls: Map<string, Poll>, away: Set<string>, last?: Summary, hasOneClock = false, cut = new Set<string>()): Summary {
  // Start with the nodes that respond to this page. The newest view lists the members.
  const alive = new Map([...polls].flatMap(([id, { view, answers }]): Array<[string, View]> => (view && answers && !away.has(id) ? [[id, view]] : [])));
  const newestFirst = [...polls.values()].sort((a, b) => b.at - a.at).flatMap(({ view }) => view ?? []);
  const nodes = newestFirst.find((view) => view.nodes.length > 0)?.nodes ?? [];
  const voters = nodes.filter((node) => node.voter);
  const quorum = Math.floor(voters.length / 2) + 1;
  const at = Math.max(0, ...[...polls.values()].map((poll) => poll.at));
  const elections = electionsOf(newestFirst, last, hasOneClock ? NaN : at);
  // The page's own connection may be slow. So a node that fails to respond is down only if the other nodes cannot reach
  // it either, or have just replaced it as the leader. They report a dead node as reachable for a while, so a node that
  // is down stays down until they have had a new contact with it.
  const before = (id: string): Member | undefined => last?.members.find((member) => member.id === id);
  for (const [id, view] of [...alive.values()].flatMap(viewsFromOne)) {
    const heard = lastHeard(id, polls);
    const isStillDown = heard <= (before(id)?.downAt ?? NaN);
    const isReplaced = elections.some((e) => e.former === id && e.leader !== id && e.called > heard);
    if (view && !alive.has(id) && !away.has(id) && !isReplaced && !isStillDown) alive.set(id, view);
  }

  // Find the leader, and describe each member.
  const term = Math.max(0, ...[...alive.values()].map((view) => view.term));
  const canLead = (id: string): boolean => alive.has(id) && !cut.has(id);
  const leader = [...alive.values()].find((view) => view.term === term && canLead(view.leader_id ?? ""))?.leader_id ?? "";
  const members = nodes.map((node) => memberOf(node, polls, alive, leader)).sort((a, b) => a.id.localeCompare(b.id, "en", { numeric: true }));
  for (const member of members) {
    // Both times carry over from the last summary. NaN is falsy, so || and &&= treat it as unset.
    if (!member.up) member.downAt = before(member.id)?.downAt || at;
    member.missed &&= before(member.id)?.missed || member.missed;
    member.isCutOff = (member.up && cut.has(member.id)) || at - member.missed > maxDelay;
  }
  const stalls = members.filter((member) => member.up && (member.stall || member.damaged));
  // Damage comes first: it may be the cause of a stall.
  const stalled = stalls.find((member) => member.damaged) ?? stalls.find((member) => member.id === leader) ?? stalls[0];
  const canLose = members.filter((member) => member.voter && member.up && !member.isCutOff).length - quorum;
  const verdict = ((): Verdict => {
    if (alive.size === 0) return "unreachable";
    if (canLose < 0) return "stopped";
    if (stalled) return "stalled";
    if (!leader) return "electing";
    return canLose > 0 || voters.length === 1 ? "healthy" : "fragile";
  })();
  return {
    at, verdict, canLose, members, stalled, elections,
    blocked: [...alive.values()].flatMap(blockedLinks).find((link) => !link.some((id) => cut.has(id))),
    diverged: [...new Set([...alive.values()].flatMap(divergedNodes))].sort(),
    leader: canLose < 0 ? "" : leader, // A leader notices the loss of its majority only after its lease.
    voters: voters.length,
    seats: seatsOf(voters.map(({ id }) => id), last?.seats ?? [], at),
    seq: Math.max(0, ...members.map((member) => member.seq)),
  };
}

/** seatsOf ends the known seats of the nodes that no longer vote, and adds a seat for each new voter. */
function seatsOf(voters: string[], known: Seat[], at: number): Seat[] {
  if (voters.length === 0) return known; // No view lists the members.
  const added = voters.filter((id) => !known.some((seat) => seat.id === id && seat.until === Infinity));
  return [
    ...known.map((seat) => (voters.includes(seat.id) ? seat : { ...seat, until: Math.min(seat.until, at) })),
    ...added.map((id) => ({ id, from: known.length > 0 ? at : -Infinity, until: Infinity })),
  ];
}

/** blockedLinks returns the connections from or to a view's node that fail although both nodes run. */
function blockedLinks({ node_id: self, refusals = [], isDerived }: View): Link[] {
  if (isDerived) return [];
  return refusals.flatMap(({ node_id: peer, cause }): Link[] => {
    if (cause === "blocked_to") return [[self, peer]];
    return cause === "blocked_from" ? [[peer, self]] : [];
  });
}

/** divergedNodes returns a view's node and the nodes whose history contradicts it, or nothing if there are none. */
function divergedNodes({ node_id: self, refusals = [], isDerived }: View): string[] {
  if (isDerived) return [];
  return refusals.flatMap(({ node_id: peer, cause }) => (cause === "history" ? [self, peer] : []));
}

/** memberOf adds what a node has said of itself to what another one knows of it. */
function memberOf(seen: NodeView, polls: Map<string, Poll>, alive: Map<string, View>, leader: string): Member {
  const { id } = seen;
  const poll = polls.get(id);
  const own = poll?.view?.nodes.find((node) => node.id === id) ?? seen;
  const up = alive.has(id);
  const reaches = (from: string, to: string): boolean => alive.get(from)?.nodes.some((node) => node.id === to && node.reachable) ?? false;
  // A node is missed if the leader cannot reach it. Without a leader, it is missed if no other node can.
  const others = leader ? [leader] : [...alive.keys()].filter((other) => other !== id);
  const isMissed = id !== leader && others.length > 0 && !others.some((other) => reaches(other, id));
  return {
    ...own, up,
    downAt: NaN,
    missed: up && isMissed && poll?.view?.stale ? poll.at : NaN,
    isCutOff: false,
    voter: seen.voter,
    seq: Math.max(own.seq, seen.seq),
    // A leader that works has every event. Its lag means only that its report is older than a follower's.
    lag: id === leader && !own.stall && !own.damaged ? 0 : own.lag,
    term: alive.get(id)?.term ?? (poll?.view && !poll.view.isDerived ? poll.view.term : 0),
    heard: lastHeard(id, polls),
    candidate: up ? Date.parse(poll?.view?.candidate_since ?? "") : NaN,
  };
}

/** lastHeard returns when a node last answered another one, or else this page. It is NaN if that is unknown. */
function lastHeard(id: string, polls: Map<string, Poll>): number {
  const contacts = [...polls].flatMap(([other, { view, at }]) => {
    const ms = view?.nodes.find((node) => node.id === id)?.last_contact_ms ?? null;
    return other === id || ms === null ? [] : at - ms;
  });
  const own = polls.get(id);
  return contacts.length > 0 ? Math.max(...contacts) : own?.view ? own.at : NaN;
}

/**
 * electionsOf returns each election once, with the times that its winner has measured if a view has them. If now is
 * NaN, the winner's clock is assumed to agree with the page's.
 */
function electionsOf(views: View[], last: Summary | undefined, now: number): Election[] {
  const byTerm = new Map(last?.elections.slice(-maxElections).map((e) => [e.term, e]));
  // An election above lastTerm has happened just now. That is known only if the last summary is recent.
  const lastTerm = last && now - last.at < maxDelay ? (last.elections[last.elections.length - 1]?.term ?? Infinity) : Infinity;
  // A report with the winner's own times ranks highest, and then one that names the former leader.
  const rank = (e: Election): number => (Number.isNaN(e.called) ? 0 : 2) + (e.former ? 1 : 0);
  for (const { term, leader, former = "", called_at = "", at: time, leaderless_ms } of views.flatMap((view) => view.elections)) {
    const known = byTerm.get(term);
    const seen = known?.seen ?? (term > lastTerm ? now : NaN);
    // The clock of the winner may differ from that of the page. That moves all its times, and changes no duration.
    const shift = Math.abs(seen - Date.parse(time)) > maxDelay ? seen - Date.parse(time) : 0;
    const at = Date.parse(time) + shift;
    const e = { term, leader, former, seen, at, called: Date.parse(called_at) + shift, lost: at - leaderless_ms };
    // If two reports have the same rank, the shorter time without a leader is right: the other node may have been
    // frozen.
    if (!known || rank(e) > rank(known) || (rank(e) === rank(known) && e.at === known.at && e.lost > known.lost)) byTerm.set(term, e);
  }
  return [...byTerm.values()].sort((a, b) => a.term - b.term);
}
