// One node's copy of the check-ins, as that node's own stream and API report it.
import { followNode, type Frame, type Stream } from "../lib/stream";
import { abortAfter } from "../lib/timeout";

export type Decision = "accepted" | "duplicate" | "review" | "rejected";

/** Row is the event of a check-in. */
export interface Row {
  seq: number;
  key: string;
  user: number;
  node: string; // that received the request
  kind: "in" | "out";
  decision: Decision;
  // record is the id of the attendance record that the check-in has created, or duplicates.
  record: number;
  time: number; // from which the check-in counts
}

/** Member is what a member of the cluster has last reported to a node. */
export interface Member {
  id: string;
  is_leader: boolean;
  votes: boolean;
  reachable: boolean;
  seq: number;
}

/** State is the response of /admin/replicas/state. */
export interface State {
  is_leader: boolean;
  has_leader: boolean;
  epoch: string;
  seq: number;
  // hashes contains the hash of the node's history after each recent event, by sequence number.
  hashes: Record<number, string>;
  // after is the event after which the page starts the stream, so that it gets the latest rows.
  after: number;
  members: Member[];
}

export const maxRows = 8;
const timeout = 5000;

/** rowOf returns undefined for an event that is not a check-in. */
function rowOf(frame: Frame): Row | undefined {
  const decision = /^attendance\.(accepted|duplicate|review|rejected)$/.exec(String(frame["type"]))?.[1];
  if (!decision) return undefined;
  const data = frame["data"] as { type: Row["kind"]; timestamp: string };
  return {
    seq: Number(frame.seq),
    key: String(frame["id"]),
    user: Number(frame["user_id"] ?? 0),
    node: String(frame["node_id"]),
    kind: data.type,
    decision: decision as Decision,
    record: Number(frame["attendance_id"]),
    time: Date.parse(data.timestamp),
  };
}

export class Replica {
  rows: Row[] = []; // newest first
  state: State | undefined; // the last response, which a dead node keeps
  isUp: boolean | undefined; // undefined until the first request has ended
  isStreaming = false;
  streamed = 0; // the last event that the stream has delivered
  expected = 0; // the newest event that any node had reported when the state was requested
  isClosed = false;
  private stream: Stream | undefined;

  constructor(readonly id: string, private readonly onRow: (row: Row) => void) {}

  /** poll reads the node's state. The first response also starts the stream. */
  async poll(expected: number): Promise<void> {
    const state = await this.readState().catch(() => undefined);
    this.isUp = state !== undefined || this.isStreaming; // A slow node is not dead.
    if (!state || this.isClosed) return;
    if (!this.state) this.follow(state);
    this.state = state;
    this.expected = expected;
  }

  /** close stops following a node that leaves the cluster. */
  close(): void {
    this.isClosed = true;
    this.stream?.close();
  }

  private async readState(): Promise<State | undefined> {
    const url = `/n/${this.id}/admin/replicas/state?rows=${this.state ? 0 : maxRows}`;
    const response = await fetch(url, { signal: abortAfter(timeout), cache: "no-store" });
    return response.ok ? ((await response.json()) as State) : undefined;
  }

  private follow({ epoch, after }: State): void {
    this.streamed = after;
    this.stream = followNode(this.id, ["attendance"], { epoch, seq: after }, {
      connected: (node) => (this.isStreaming = node !== undefined),
      reset: () => location.reload(), // The demo has started again with other data.
      event: (frame) => {
        this.streamed = Number(frame.seq);
        const row = rowOf(frame);
        if (!row) return;
        this.rows = [row, ...this.rows].slice(0, maxRows);
        this.onRow(row);
      },
    });
  }
}
