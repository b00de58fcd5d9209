// The Servers page. This file collects what the nodes, the stream and the demo report in a Scene. The modules in stage/
// turn that scene into the texts and drawings of the stage, which is the live area of the page.
//
// In these files, the front is the demo's load balancer, and the morning is the demo's simulated school morning, which
// sends check-ins. A view is one node's report on the cluster.
import Alpine from "@alpinejs/csp";
import { copy } from "./lib/clipboard";
import { pageClock } from "./lib/clock";
import { follow, type Frame } from "./lib/stream";
import { indicate } from "./lib/sync";
import { Texts } from "./lib/texts";
import { assignChanged } from "./stage/assign";
import { type Card, cardsOf, isOutside } from "./stage/cards";
import { copiesOf, type Copy, type QueueFrame } from "./stage/copies";
import { act, canAct, type Morning, readMorning } from "./stage/demo";
import { Faults, lastingOf } from "./stage/faults";
import { Flow } from "./stage/flow";
import { Lanes } from "./stage/lanes";
import { type Figure, figureOf, outcomeOf } from "./stage/outcome";
import { Rates } from "./stage/rates";
import { failoverOf, type Scene } from "./stage/scene";
import { guideOf, stepsOf } from "./stage/story";
import { summarize, type View } from "./stage/summary";
import { type Tally, tallyOf } from "./stage/tally";
import { Watch } from "./stage/watch";
import { wiresOf } from "./stage/wires";
import { Words } from "./stage/words";

const interval = 1000; // between two requests to a node
const fastInterval = 100; // while a node returns
const drawInterval = 300;
const hurry = 2000; // how long after a button press the page polls at drawInterval
const setBack = 10 * 60_000; // a view that is further behind shows that the clock was set back
const copiedFor = 1500; // how long a command shows that it was copied
const earlier = 200; // events before the page was opened that are shown, if they are new enough

const root = document.querySelector("#servers") as HTMLElement;
const stage = root.querySelector(".stage") as HTMLElement;
const isDemo = "demo" in root.dataset;
const isProxied = "proxied" in root.dataset;
const words = new Words(new Texts(root.dataset["texts"] ?? "{}"), document.documentElement.lang);
const clock = pageClock();
const lanes = new Lanes(document.querySelector("#lanes") as unknown as SVGElement, words, clock);
const flow = new Flow(document.querySelector("#wires") as unknown as SVGElement);
const [faults, rates] = [new Faults(), new Rates()];
const watch = new Watch(JSON.parse(root.dataset["nodes"] ?? "[]") as string[], now, update);

/** page is what the templates show. */
const page = Alpine.reactive({
  // verdict is the cluster's health status, such as "healthy" or "electing".
  verdict: "",
  waiting: "waiting" in stage.dataset, // check-ins cannot be recorded
  figure: undefined as Figure | undefined,
  headline: [] as string[], // its sentences
  detail: stage.querySelector("h1 + p")?.textContent ?? "",
  // terms are the parts of the equation that accounts for the morning's check-ins.
  terms: [] as Tally["terms"],
  // loss states how many of those check-ins were lost.
  loss: { value: "", name: "", tone: "plain" } as Tally["loss"],
  front: "",
  rate: "",
  cards: [] as Card[],
  isCrowded: false, // the cards are narrow
  copies: [] as Copy[],
  title: "",
  time: "",
  steps: [] as Array<{ time: string; tone: string; parts: string[] }>, // Every other part is bold.
  running: false, // the morning is running
  canStart: false,
  isBusy: false, // the stage has no room for the button that starts the morning
  victims: [] as string[], // the nodes that the button in the header kills
  victimsText: "",
  canAct: true, // the demo can kill, freeze and start nodes
  isCompose: false,
  copied: "", // the command that was just copied
  problem: "",
});

let ahead = 0; // the server's clock minus the page's clock, which starts late by the time that loading took
let scene: Scene | undefined;
let morning: Morning | undefined;
// queues is the last report on the SQL exports and Redis.
let queues: QueueFrame | undefined;
// online is the number of connected people, by node.
let online: Map<string, number> | undefined;
let shownAt = 0;
let hurryUntil = 0;
let streamNode = ""; // empty while the stream is lost

/**
 * now returns the server's time. If a view is given, it first corrects the page's clock: forward to the time of that
 * view, or backward if the server's clock was set back.
 */
function now(view?: View): number {
  const own = clock.now();
  // lead is how far the view's time is ahead of the page's clock. It is NaN without a view, which changes nothing.
  const lead = Date.parse(view?.now ?? view?.as_of ?? "") - own;
  if (lead > ahead || (lead < ahead - setBack && !view?.stale)) ahead = lead;
  return own + ahead;
}

/** awayNodes returns the nodes that the demo has killed or frozen. */
function awayNodes(): Set<string> {
  return lastingOf(morning?.faults ?? [], "killed", "frozen", "ended");
}

/** update computes the scene after each response, so that a return is timed without the delay of drawing. */
function update(): void {
  const away = awayNodes();
  if (!watch.isReady(away)) return;
  const summary = summarize(watch.polls, away, scene?.summary, isDemo, lastingOf(morning?.faults ?? [], "cut"));
  scene = { now: now(), summary, isDemo, isProxied, morning, faults: faults.update(summary, morning?.faults ?? [], now()) };
}

const set = (fields: Partial<typeof page>): void => assignChanged(page, fields);

/**
 * show writes a scene into the page: the headline, the nodes' cards, the story of the last failover, and the drawings.
 */
function show(scene: Scene): void {
  const { summary } = scene;
  const failover = failoverOf(scene);
  // The parts that the server renders are older than this state.
  if (page.verdict && page.verdict !== summary.verdict) document.dispatchEvent(new CustomEvent("hadir:refresh"));

  const stop = readStop();
  const isStalled = summary.stalled?.id === summary.leader && Boolean(summary.stalled?.stall);
  const [headline, detail] = outcomeOf(scene, failover, stop, words);
  set({
    verdict: summary.verdict,
    waiting: !summary.leader || isStalled || stop !== "" || failover?.gap?.recorded === false,
    figure: figureOf(scene, failover, words),
    headline: headline.replace(/\. /g, ". \n").split("\n"),
    detail,
    ...(morning?.sent ? tallyOf(morning, words) : { terms: [] }),
  });

  const copies = queues ? copiesOf(scene, queues, words) : [];
  const [wires, rate] = wiresOf(scene, copies, streamNode, rates, words);
  set({
    front: watch.hasFront ? words.text("stage.front") : words.text("stage.checkins"),
    rate: rate > 0 ? words.text("stage.rate", words.number(rate, rate < 1 ? 1 : 0)) : words.text("stage.quiet"),
    cards: cardsOf(scene, online, words),
    isCrowded: summary.members.length > 3,
    copies,
  });
  showButtons(scene);

  const steps = failover ? stepsOf(scene, failover, words) : isDemo ? guideOf(scene, words) : [];
  set({
    steps: steps.map(({ time, tone, text }) => ({ time, tone, parts: text.split("*") })),
    title: failover || !isDemo ? words.text("stage.story") : words.text("stage.try"),
    time: failover ? timeOf(failover.at) : "",
  });
  void Alpine.nextTick(() => { // The pictures take their sizes from the page.
    lanes.draw(scene, failover);
    flow.draw(wires);
  });
}

/** readStop returns why check-ins stop, if only the server can know it: a full disk, or a time in doubt. */
function readStop(): string {
  const stop = document.querySelector<HTMLElement>("[data-poll] [data-stop]");
  // The page detects these causes itself. It also ignores "starting" behind a load balancer: any node may have rendered
  // the part, and the other nodes still accept check-ins.
  const known = ["no_quorum", "no_leader", "stalled", ...(watch.hasFront ? ["starting"] : [])];
  return stop && !known.includes(stop.dataset["stop"] ?? "") ? (stop.textContent ?? "") : "";
}

function timeOf(at: number): string {
  return clock.day(at) === clock.day(now()) ? clock.exact(at) : `${clock.day(at)} ${clock.exact(at)}`;
}

/**
 * showButtons updates the demo's buttons. The one in the header kills a follower and the leader, or only the leader if
 * a node is already down or cut off.
 */
function showButtons(scene: Scene): void {
  const { members, leader } = scene.summary;
  const running = members.filter((member) => member.up && !isOutside(scene, member)).map(({ id }) => id);
  const follower = running.find((id) => id !== leader);
  const isWhole = members.every(({ up, isCutOff }) => up && !isCutOff);
  page.canAct = canAct(morning);
  page.isCompose = Boolean(morning?.compose);
  set({ victims: !page.canAct || !running.includes(leader) || !follower ? [] : isWhole ? [follower, leader] : [leader] });
  page.victimsText = isWhole ? words.text("stage.kill_two") : words.text("stage.kill_another");
  page.running = morning?.state === "running";
  page.canStart = !page.running && morning?.state !== "finishing";
  page.isBusy = page.terms.length > 0 || !isWhole;
}

/**
 * intervalOf returns the time between two polls of a node. A killed or frozen node is not polled, and a node that is
 * catching up is polled often.
 */
function intervalOf(id: string): number {
  if (awayNodes().has(id)) return Infinity;
  // A node is polled often for at most 20 seconds after its return.
  const isReturning = scene?.faults.some((f) => f.node === id && f.caughtUp === Infinity && now() - f.until < 10 * hurry);
  return isReturning ? fastInterval : performance.now() < hurryUntil ? drawInterval : interval;
}

let morningAt = -Infinity; // when the last request to the demo ended; Infinity during a request
/**
 * askDemo requests the demo's report when that is due. It asks more often after a button press and during an outage.
 */
async function askDemo(): Promise<void> {
  const every = performance.now() < hurryUntil || (page.running && morning?.gap?.over === false) ? drawInterval : interval;
  if (performance.now() - morningAt < every) return;
  morningAt = Infinity;
  morning = (await readMorning(now)) ?? morning;
  morningAt = performance.now();
  for (const id of awayNodes()) watch.forget(id);
  update();
}

function tick(): void {
  if (document.hidden) return;
  watch.tick(intervalOf);
  if (isDemo && watch.hasFront) void askDemo();
  if (awayNodes().has(streamNode)) stream.drop();
  if (!scene || performance.now() - shownAt < drawInterval) return;
  shownAt = performance.now();
  show({ ...scene, now: now() });
}

function receive(frame: Frame): void {
  if (frame.t === "cluster") watch.receive(frame["data"] as View);
  if (frame.t === "queue") queues = frame["data"] as QueueFrame;
  if (frame.t !== "presence") return;
  const { nodes } = frame["data"] as { nodes: Array<{ node_id: string; user_ids: number[] }> };
  online = new Map(nodes.map((node) => [node.node_id, node.user_ids.length]));
}

// The indicator warns only of a lost stream, because the page itself shows the status of each node.
const sync = document.querySelector<HTMLElement>("#sync");
const indicator = sync ? indicate(sync, clock) : {};

const topics = ["attendance", "cluster", "presence", ...("queue" in root.dataset ? ["queue"] : [])];
const stream = follow(topics, { epoch: root.dataset["epoch"] ?? "", seq: Math.max(0, Number(root.dataset["seq"]) - earlier) }, {
  event: (frame) => {
    if (frame.seq && String(frame["type"]).startsWith("attendance.")) lanes.check({ seq: frame.seq, at: Date.parse(String(frame["at"])) });
  },
  other: receive,
  reset: (reason) => reason === "epoch" && location.reload(), // A restore begins with new terms.
  connected: (node) => {
    streamNode = node ?? "";
    indicator.connected?.(node);
  },
  ended: () => indicator.ended?.(),
  status: (status) => status.has_leader && !status.stale && indicator.status?.(status),
});

Alpine.data("servers", () => ({
  page,
  buttonsCommand: "docker compose up -d buttons",
  async act(nodes: string | string[], action: string): Promise<void> {
    page.problem = "";
    hurryUntil = performance.now() + hurry;
    const result = await act([nodes].flat(), action, watch.hasFront);
    if (result !== "done") page.problem = result === "refused" ? words.text("stage.refused") : words.text("stage.unanswered");
  },
  copy(event: Event): void {
    const command = (event.currentTarget as Element).querySelector("code") as Element;
    copy(command, () => {
      getSelection()?.removeAllRanges();
      page.copied = command.textContent;
      setTimeout(() => (page.copied = ""), copiedFor);
    });
  },
  expand: (): unknown => (document.fullscreenElement ? document.exitFullscreen() : document.documentElement.requestFullscreen?.()),
}));
Alpine.start();
tick();
setInterval(tick, fastInterval);
