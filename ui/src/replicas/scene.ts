// The state of the demo's Replicas page, which shows each node's own copy of the check-ins in a column. Times are
// values of performance.now().
import type { Member, Replica, Row } from "./replica";
import type { Failure, Pupil, Reply, Roster } from "./requests";

/** Step is one of the five demonstrations that the page offers. */
export type Step = "balance" | "realtime" | "conflict" | "sync" | "resilience";

/** Attempt is a check-in that this page has sent. */
export interface Attempt {
  key: string;
  pupil: Pupil;
  to: string; // a node; empty for the load balancer
  sentAt: number;
  reply?: Reply;
  seen: Map<string, { row: Row; delay: number }>; // by the node whose stream has delivered its event
}

/** Trial is the latest run of the selected step. */
export interface Trial {
  step: Step;
  attempts: Attempt[];
  isBusy?: boolean; // a button waits for its responses
  failure?: number; // the HTTP status of a request other than a check-in; 0 without a response
  hasJob?: boolean;
  reconnection?: Reconnection;
}

export interface Reconnection {
  node: string;
  at: number;
  seq: number; // the newest event at that time
  equalAfter?: number; // how long the columns took to become equal
}

export interface Scene {
  now: number;
  replicas: Replica[]; // of the servers that are serving
  roster?: Roster;
  isInviting?: boolean; // the page shows the QR code for the audience
  members: Member[]; // as the leader has last reported them
  resize: { isBusy?: boolean; failure?: Failure }; // the latest request to add or remove a server
  cuts: Map<string, number>; // since when each node is cut off
  trial: Trial;
  received: Map<string, number>; // how many of this page's check-ins each node has responded to
  visits: Map<string, Row[]>; // the latest check-ins from real phones, by the node whose stream has delivered them
}

/** eventOf returns the event of a check-in, if any stream has delivered it. */
export const eventOf = ({ seen }: Attempt): Row | undefined => [...seen.values()][0]?.row;

/** statusOf returns what is known about a check-in. An event supersedes the response "queued", or a lost response. */
export const statusOf = (attempt: Attempt): Reply["status"] | undefined => eventOf(attempt)?.decision ?? attempt.reply?.status;

/** connected returns the nodes that respond and are not cut off. */
export const connected = ({ replicas, cuts }: Scene): Replica[] => replicas.filter(({ id, isUp }) => isUp && !cuts.has(id));

/** followerOf returns the node that the main button acts on: a connected follower, if there is one. */
export function followerOf(scene: Scene): string {
  const nodes = connected(scene);
  return (nodes.filter(({ state }) => !state?.is_leader).pop() ?? nodes[0] ?? scene.replicas[0])?.id ?? "";
}
