// The stream is a WebSocket over which a node sends numbered events, such as check-ins, to open pages. This module
// restores the connection when it is lost: the first attempt comes within 400 ms, at any node, and resumes after the
// last event that was received.
//
// A connection also counts as lost if it falls silent, or if its node is cut off while another node is ready. A hidden
// page closes its connection, because a node allows each user only a few.
import { failover, oneServer } from "./ask";
import { wait } from "./backoff";
import { optional } from "./optional";
import { growing, later, now } from "./timeout";

export interface Frame {
  t: string;
  seq?: number;
  [field: string]: unknown;
}

/** Position identifies the last event that a page has. Each restore from a backup begins a new epoch. */
export interface Position {
  epoch: string;
  seq: number;
}

/** Socket has the parts of WebSocket that a Stream uses. */
export interface Socket {
  onmessage: ((event: { data: unknown }) => void) | null;
  onclose: ((event: { code: number }) => void) | null;
  send(text: string): void;
  close(): void;
}

/** NodeStatus is a node's answer to the message "status". */
export interface NodeStatus {
  has_leader: boolean;
  stale: boolean;
  queued?: number; // absent for a pupil
  roundTrip: number; // measured by this page, in milliseconds
}

export interface Deps {
  open(url: string): Socket;
  random(): number;
  later(ms: number, work: () => void): () => void; // returns a function that cancels work
  hidden(): boolean;
  now(): number; // monotonic, in milliseconds
  recover(): Promise<string>; // see Failover
  watch(searched: (ready: string | undefined) => void): () => void; // see Failover
}

export interface Watcher {
  /** event receives each numbered event once, in order. */
  event?(frame: Frame): void;
  /** other receives all other frames. */
  other?(frame: Frame): void;
  /** reset reports that events were lost for good, so that the page must fetch its data again. */
  reset?(reason: string): void;
  /** connected receives the name of the node after each connection, and undefined when it is lost. */
  connected?(node: string | undefined): void;
  /** ended reports that the user may no longer read the stream, so that it will not be connected again. */
  ended?(): void;
  /** status receives the status of the node regularly. */
  status?(status: NodeStatus): void;
}

const maxWait = 2000;
const forbidden = 4003; // close code: the user may not read the stream
const abnormal = 1006; // close code: the connection has ended without a close frame
const probeInterval = 2000; // A silent node is noticed within two intervals, so a page has recovered within 5 s.
const helloTimeout = 2 * probeInterval; // of the first attempt

export class Stream {
  private socket: Socket | undefined;
  private cancelRetry: (() => void) | undefined;
  private cancelProbe: (() => void) | undefined;
  private stopWatch: (() => void) | undefined; // set while a frame is due
  private node: string | undefined; // that serves the socket, once it has said hello
  private isCutOff = false; // by that node's last status
  private heard = false; // a frame has arrived since the last probe
  private askedAt: number[] = []; // of the status messages without an answer, oldest first
  private failed = 0;
  private ended = false;

  constructor(
    private readonly topics: string[],
    private position: Position | undefined,
    private readonly watcher: Watcher,
    private readonly deps: Deps,
  ) {}

  /** start connects, and reconnects when the connection is lost. */
  start(): void {
    if (this.ended || this.socket || this.deps.hidden()) return;
    this.cancelRetry?.();
    this.cancelRetry = undefined;
    const query = new URLSearchParams({ topics: this.topics.join(",") });
    if (this.position && this.topics.includes("attendance")) { // A node refuses a position for other topics.
      query.set("epoch", this.position.epoch);
      query.set("after", String(this.position.seq));
    }
    const socket = optional(() => this.deps.open(`/api/v1/stream?${query.toString()}`));
    if (!socket) return; // The browser refuses it. The page still polls, and wake tries again.
    this.socket = socket;
    socket.onmessage = ({ data }) => {
      if (this.socket === socket) this.receive(data);
    };
    socket.onclose = ({ code }) => {
      if (this.socket === socket) this.lose(code);
    };
    this.askedAt = [];
    this.expectFrame(growing(helloTimeout, this.failed));
  }

  /** wake connects at once, for a page that is visible again or a phone that is back online. */
  wake(): void {
    this.failed = 0;
    this.start();
  }

  /** drop ends the connection without waiting for its node, and connects again unless the page is hidden. */
  drop(): void {
    const { socket } = this;
    if (!socket) return;
    this.lose(abnormal);
    socket.close();
  }

  /** close ends the stream permanently. */
  close(): void {
    this.drop();
    this.ended = true;
    this.endWatch();
  }

  /** expectFrame drops the connection unless a frame arrives within a time. A frozen node keeps its connections open. */
  private expectFrame(ms: number): void {
    this.cancelProbe?.();
    this.heard = false;
    this.stopWatch ??= this.deps.watch((ready) => this.leaveFor(ready));
    this.cancelProbe = this.deps.later(ms, () => (this.heard ? this.probe() : this.drop()));
  }

  private endWatch(): void {
    this.stopWatch?.();
    this.stopWatch = undefined;
  }

  /** leaveFor drops the connection if another node than its own is ready. */
  private leaveFor(ready: string | undefined): void {
    if (ready && this.node !== undefined && ready !== this.node) this.drop();
  }

  /** probe asks the node for its status. */
  private probe(): void {
    this.askedAt = [...this.askedAt.slice(-9), this.deps.now()];
    this.socket?.send('{"t":"status"}');
    this.expectFrame(probeInterval);
  }

  /** lose reports the end of the connection, and schedules the next one. */
  private lose(code: number): void {
    this.socket = this.node = undefined;
    this.isCutOff = false;
    this.cancelProbe?.();
    this.watcher.connected?.(undefined);
    this.ended = code === forbidden;
    if (this.ended) this.watcher.ended?.();
    if (this.ended || this.deps.hidden()) return this.endWatch(); // wake reconnects when the page is visible again
    this.cancelRetry = this.deps.later(wait(this.failed++, maxWait, this.deps.random()), () => this.start());
  }

  private receive(data: unknown): void {
    if (typeof data !== "string") return;
    const frame = JSON.parse(data) as Frame;
    this.heard = true;
    this.endWatch();
    switch (frame.t) {
      case "hello":
        this.failed = 0;
        this.hello(frame);
        this.probe();
        return;
      case "status":
        this.status(frame["data"] as NodeStatus);
        return;
      // A "mark" only advances the position, past events that this page does not receive.
      case "event":
      case "mark":
        if (frame.seq === undefined || (this.position && frame.seq <= this.position.seq)) return;
        if (this.position) this.position.seq = frame.seq;
        if (frame.t === "event") this.watcher.event?.(frame);
        return;
      default:
        this.watcher.other?.(frame);
    }
  }

  private status(status: NodeStatus): void {
    const askedAt = this.askedAt.shift();
    if (askedAt !== undefined) this.watcher.status?.({ ...status, roundTrip: this.deps.now() - askedAt });
    this.isCutOff = status.stale || !status.has_leader;
    if (this.isCutOff) void this.deps.recover().then((ready) => this.isCutOff && this.leaveFor(ready));
  }

  /**
   * hello handles a connection's first frame. If the node cannot resume, the stream continues at the node's position.
   */
  private hello(frame: Frame): void {
    const epoch = String(frame["epoch"]);
    const first = this.position === undefined;
    if (first || frame["resume"] !== "ok") {
      this.position = { epoch, seq: frame.seq ?? 0 };
      if (!first) this.watcher.reset?.(String(frame["reason"] ?? ""));
    }
    this.node = String(frame["node"] ?? "");
    this.watcher.connected?.(this.node);
  }
}

const openSocket = (url: string, protocols?: string[]): Socket =>
  new WebSocket(new URL(url, location.href).href.replace(/^http/, "ws"), protocols) as Socket;

/** browser has the dependencies of a Stream in a page. */
const browser: Deps = {
  open: (path) => openSocket(...failover().socket(path)),
  random: () => Math.random(),
  later,
  hidden: () => document.hidden,
  now,
  recover: () => failover().recover(),
  watch: (searched) => failover().watch(searched),
};

/** connect starts a stream that is connected while the page is visible and online. */
function connect(stream: Stream): Stream {
  stream.start();
  document.addEventListener("visibilitychange", () => (document.hidden ? stream.drop() : stream.wake()));
  addEventListener("online", () => stream.wake());
  addEventListener("pageshow", () => stream.wake());
  return stream;
}

/** follow starts a stream at the server that receives the page's requests. */
export function follow(topics: string[], position: Position | undefined, watcher: Watcher): Stream {
  const stream = connect(new Stream(topics, position, watcher, browser));
  document.addEventListener("hadir:moved", () => {
    stream.drop();
    stream.wake();
  });
  return stream;
}

/** followNode follows one node behind the demo's load balancer, and stays with that node when it fails. */
export function followNode(node: string, topics: string[], position: Position, watcher: Watcher): Stream {
  const open = (path: string): Socket => openSocket(`/n/${node}${path}`);
  return connect(new Stream(topics, position, watcher, { ...browser, open, recover: oneServer.recover, watch: oneServer.watch }));
}
