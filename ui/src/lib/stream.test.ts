import { beforeEach, expect, test } from "vitest";
import { type Frame, type Position, type Socket, Stream, type Watcher } from "./stream";

class Fake implements Socket {
  onmessage: Socket["onmessage"] = null;
  onclose: Socket["onclose"] = null;
  sent: string[] = [];
  closed = false;
  constructor(readonly url: URL) {}
  send(text: string) {
    this.sent.push((JSON.parse(text) as Frame).t);
  }
  close() {
    this.closed = true;
  }
  receive(frame: Frame) {
    this.onmessage?.({ data: JSON.stringify(frame) });
  }
  drop(code: number) {
    this.onclose?.({ code });
  }
}

let sockets: Fake[];
let timers: Array<{ ms: number; work: () => void; off: boolean }>;
let hidden: boolean;
let readyNode: string | undefined;
let watching: ((ready: string | undefined) => void) | undefined;
let now = 0;
let seen: Array<number | string>;

function open(position?: Position, more: Watcher = {}, topic = "attendance"): Stream {
  const stream = new Stream(
    [topic],
    position,
    {
      event: (frame) => seen.push(frame.seq ?? -1),
      other: (frame) => seen.push(frame.t),
      reset: (reason) => seen.push(`reset ${reason}`),
      connected: (node) => seen.push(node === undefined ? "down" : `up ${node}`),
      ...more,
    },
    {
      open: (url) => {
        const socket = new Fake(new URL(url, "http://x"));
        sockets.push(socket);
        return socket;
      },
      random: () => 1,
      later: (ms, work) => {
        const timer = { ms, work, off: false };
        timers.push(timer);
        return () => (timer.off = true);
      },
      hidden: () => hidden,
      now: () => now,
      recover: () => Promise.resolve(readyNode),
      watch: (searched) => {
        watching = searched;
        return () => (watching = undefined);
      },
    },
  );
  stream.start();
  return stream;
}

const last = () => sockets.at(-1)!;
const waits = () => timers.filter(({ off }) => !off).map(({ ms }) => ms);

beforeEach(() => {
  watching = undefined;
  [sockets, timers, hidden, seen] = [[], [], false, []];
  readyNode = undefined;
});

test("resumes after the last event at the next node, without repeating events", () => {
  open({ epoch: "c-1", seq: 10 });
  expect(last().url.search).toBe("?topics=attendance&epoch=c-1&after=10");
  last().receive({ t: "hello", node: "n1", epoch: "c-1", seq: 12, resume: "ok" });
  for (const seq of [10, 11, 12]) last().receive({ t: "event", seq });
  last().receive({ t: "mark", seq: 15 });
  last().drop(1006);
  expect(waits()).toEqual([400]);
  elapse();
  expect(last().url.searchParams.get("after")).toBe("15");
  last().receive({ t: "hello", node: "n2", epoch: "c-1", seq: 16, resume: "ok" });
  last().receive({ t: "event", seq: 15 });
  last().receive({ t: "event", seq: 16 });
  expect(seen).toEqual(["up n1", 11, 12, "down", "up n2", 16]);
});

test("a reset is reported, and the stream continues at the head", () => {
  open({ epoch: "c-1", seq: 10 });
  last().receive({ t: "hello", node: "n1", epoch: "c-2", seq: 3, resume: "reset", reason: "epoch" });
  last().receive({ t: "event", seq: 4 });
  expect(seen).toEqual(["reset epoch", "up n1", 4]);
});

test("without a position the stream starts at the head", () => {
  open();
  last().receive({ t: "hello", node: "n1", epoch: "c-1", seq: 5 });
  last().receive({ t: "event", seq: 6 });
  last().drop(4001);
  elapse();
  expect(last().url.searchParams.get("after")).toBe("6");
});

test("waits grow to two seconds, and start again after a connection", () => {
  open({ epoch: "c-1", seq: 0 });
  for (const ms of [400, 800, 1600, 2000, 2000]) {
    last().drop(1006);
    expect(waits()).toEqual([ms]);
    elapse();
  }
  last().receive({ t: "hello", epoch: "c-1", seq: 0, resume: "ok" });
  last().drop(1006);
  expect(timers.at(-1)?.ms).toBe(400);
});

test("a hidden page reconnects when it is visible; a forbidden stream never does", () => {
  const stream = open({ epoch: "c-1", seq: 0 }, { ended: () => seen.push("ended") });
  hidden = true;
  last().drop(1006);
  expect(waits()).toEqual([]);
  hidden = false;
  stream.wake();
  expect(sockets.length).toBe(2);
  last().drop(4003);
  stream.wake();
  expect(sockets.length).toBe(2);
  expect(seen).toEqual(["down", "down", "ended"]);
});

test("a hidden page holds no connection, and resumes after its last event", () => {
  const stream = open({ epoch: "c-1", seq: 4 });
  last().receive({ t: "event", seq: 5 });
  hidden = true;
  stream.drop();
  stream.wake(); // as when the network returns
  expect([sockets.length, last().closed, waits()]).toEqual([1, true, []]);

  hidden = false;
  stream.wake();
  expect(last().url.searchParams.get("after")).toBe("5");
});

test("wake does not open a second connection", () => {
  const stream = open({ epoch: "c-1", seq: 0 });
  stream.wake();
  expect(sockets.length).toBe(1);
  last().drop(1006);
  const retry = timers.at(-1);
  stream.wake();
  expect(sockets.length).toBe(2);
  expect(retry?.off).toBe(true);
});

const hello = { t: "hello", node: "n1", epoch: "c-1", seq: 0, resume: "ok" };
const probing: Watcher = { status: ({ queued, roundTrip }) => seen.push(`${queued} queued, ${roundTrip} ms`) };

/** elapse runs the only timer that is set. */
function elapse(): void {
  const [timer, ...others] = timers.filter(({ off }) => !off);
  expect(others).toEqual([]);
  timer!.off = true;
  now += timer!.ms;
  timer!.work();
}

test("each status has the round trip of its own request", () => {
  open(undefined, probing);
  last().receive(hello);
  now += 14;
  last().receive({ t: "status", data: { queued: 0 } });
  elapse();
  last().receive({ t: "event", seq: 1 }); // The node is slow, but not silent.
  elapse();
  now += 5;
  last().receive({ t: "status", data: { queued: 1 } });
  last().receive({ t: "status", data: { queued: 2 } });
  expect(seen).toEqual(["up n1", "0 queued, 14 ms", 1, "1 queued, 2005 ms", "2 queued, 5 ms"]);
});

test("a node that falls silent is dropped within five seconds", () => {
  open(undefined, probing);
  const start = now;
  last().receive(hello);
  last().receive({ t: "status", data: { queued: 0 } });
  elapse();
  elapse();
  expect(seen.at(-1)).toBe("down");
  expect(now - start).toBeLessThan(5000);
  expect(last().closed).toBe(true);

  elapse();
  expect(sockets.length).toBe(2);
  elapse(); // The next node does not even say hello.
  expect(last().closed).toBe(true);
});

test("any frame keeps the connection", () => {
  open(undefined, probing);
  last().receive(hello);
  for (let i = 0; i < 3; i++) {
    last().receive({ t: "mark", seq: 0 });
    elapse();
  }
  expect(seen).toEqual(["up n1"]);
  expect(last().sent).toEqual(["status", "status", "status", "status"]);
});

test("a page without an indicator drops a silent node, too", () => {
  open();
  last().receive(hello);
  elapse();
  expect(seen).toEqual(["up n1", "down"]);
});

test("the first attempt is reported within five seconds, and later ones get more time", () => {
  open();
  for (const ms of [4000, 8000, 12_000, 12_000]) {
    expect(waits()).toEqual([ms]);
    elapse();
    elapse();
  }
  expect(seen).toEqual(["down", "down", "down", "down"]);
});

test.each([
  { has_leader: true, stale: true, ready: "n2", leaves: true },
  { has_leader: false, stale: false, ready: "n2", leaves: true },
  { has_leader: false, stale: true, ready: undefined, leaves: false },
  { has_leader: true, stale: true, ready: "n1", leaves: false },
  { has_leader: true, stale: false, ready: "n2", leaves: false },
])("a node that is cut off is left only for another node that is ready: %o", async ({ ready, leaves, ...data }) => {
  readyNode = ready;
  open();
  last().receive(hello);
  last().receive({ t: "status", data });
  await Promise.resolve();
  expect(last().closed).toBe(leaves);
});

test("a search is due only while a frame is, also across failed connections", () => {
  open();
  const first = watching;
  last().drop(1006);
  elapse();
  expect(watching).toBe(first);
  last().receive(hello);
  expect(watching).toBeDefined();
  last().receive({ t: "status", data: { has_leader: true } });
  expect(watching).toBeUndefined();
});

test("a node that is slower than a later probe of another node is left, but a slow handshake is not", () => {
  open();
  watching!("n2");
  expect(last().closed).toBe(false);
  last().receive(hello);
  watching!("n1");
  watching!(undefined);
  expect(last().closed).toBe(false);
  watching!("n2");
  expect(last().closed).toBe(true);
});

test("a hidden page searches for no server", () => {
  const stream = open();
  hidden = true;
  stream.drop();
  expect(watching).toBeUndefined();
});

test("a late answer about a ready node does not drop the next connection", async () => {
  readyNode = "n2";
  open();
  last().receive(hello);
  last().receive({ t: "status", data: { stale: true } });
  last().drop(1006);
  elapse();
  await Promise.resolve();
  expect(last().closed).toBe(false);
});

test("a stream without events reconnects without a position", () => {
  open(undefined, {}, "queue");
  last().receive(hello);
  last().drop(1006);
  elapse();
  expect([sockets.length, last().url.search]).toEqual([2, "?topics=queue"]);
});
