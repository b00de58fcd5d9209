// The demo's Replicas page shows each node's own copy of the check-ins in a column. A presenter runs five
// demonstrations, called steps, such as cutting a node off and watching it catch up. This file collects what each node
// reports in a Scene. The modules in replicas/ act on the scene, and turn it into texts.
import Alpine from "@alpinejs/csp";
import { pageClock } from "./lib/clock";
import { Texts } from "./lib/texts";
import { Actions, newestSeq } from "./replicas/actions";
import { Audience } from "./replicas/audience";
import { columnsOf } from "./replicas/columns";
import { batch, buttonOf, outcomeOf, refusalOf } from "./replicas/outcome";
import { Replica, type Row } from "./replicas/replica";
import { readAudience } from "./replicas/requests";
import type { Scene, Step } from "./replicas/scene";
import { Servers } from "./replicas/servers";
import { readTicks, saveTicks } from "./replicas/ticks";
import { assignChanged } from "./stage/assign";
import { quorumOf } from "./stage/quorum";
import { Words } from "./stage/words";

const nodeInterval = 400; // between two requests to a node
const demoInterval = 1000;
const maxVisits = 6; // rows from phones that a column keeps
const rosterInterval = 500;
const steps: Step[] = ["balance", "realtime", "conflict", "sync", "resilience"];

const root = document.querySelector("#replicas") as HTMLElement;
const words = new Words(new Texts(root.dataset["texts"] ?? "{}"), document.documentElement.lang);
const format = { words, clock: pageClock(), names: JSON.parse(root.dataset["names"] ?? "{}") as Record<number, string> };
const nodes = JSON.parse(root.dataset["nodes"] ?? "[]") as string[];

const scene: Scene = {
  now: performance.now(),
  replicas: [],
  members: [],
  resize: {},
  cuts: new Map(),
  trial: { step: steps.find((step) => location.hash === `#${step}`) ?? "balance", attempts: [] },
  received: new Map(),
  visits: new Map(),
};
const actions = new Actions(scene, draw);
const servers = new Servers(scene, follow, draw);
const shown = readTicks(); // the steps that have succeeded
const page = Alpine.reactive(view());
const audience = new Audience(words);
const invitation = Alpine.reactive(audience.view());
let isOutdated = false; // the scene has changed since it was drawn
let isDrawing = false;

/** follow returns a replica that is polled until it is closed. */
function follow(id: string): Replica {
  scene.visits.clear(); // The new column lacks these older rows, and would look different from the others.
  const replica = new Replica(id, (row) => receive(id, row));
  void repeat(nodeInterval, () => replica.poll(newestSeq(scene)), () => replica.isClosed);
  return replica;
}

/** receive notes that a node's stream has delivered a check-in. */
function receive(node: string, row: Row): void {
  const attempt = scene.trial.attempts.find(({ key }) => key === row.key);
  attempt?.seen.set(node, { row, delay: performance.now() - attempt.sentAt });
  const isFromPhone = row.user === Number(root.dataset["visitor"]) || audience.includes(row.user);
  if (isFromPhone) scene.visits.set(node, [row, ...(scene.visits.get(node) ?? [])].slice(0, maxVisits));
  void drawSoon();
}

/** view returns what the template shows. */
function view() {
  const { step, isBusy = false } = scene.trial;
  const outcome = outcomeOf(scene, words);
  if (outcome.verdict === "done" && !shown.has(step)) saveTicks(shown.add(step));
  const voters = scene.members.filter(({ votes }) => votes).length;
  return {
    step,
    isBusy,
    outcome,
    button: buttonOf(scene, words),
    canAdd: scene.roster?.can_add ?? false,
    isChanging: scene.roster?.servers.some(({ state }) => state !== "serving") ?? false,
    isResizing: scene.resize.isBusy ?? false,
    refusal: refusalOf(scene, words),
    quorum: voters > 0 ? quorumOf(voters, words) : "",
    columns: columnsOf(scene, format),
    steps: steps.map((id, i) => ({
      id,
      name: [shown.has(id) ? "✓" : i + 1, words.text(`replicas.step.${id}`)].join(" "),
      about: words.text(`replicas.about.${id}`, batch),
      isCurrent: id === step,
    })),
  };
}

/** draw updates the page from the scene. It assigns only what has changed, so that Alpine renders little. */
function draw(): void {
  isOutdated = false;
  scene.now = performance.now();
  scene.isInviting = audience.view().isShown;
  servers.noteMembers();
  actions.timeReconnection();
  if (page.step !== scene.trial.step) history.replaceState(null, "", `#${scene.trial.step}`); // for the Back button
  const { columns, ...rest } = view();
  assignChanged(page, rest);
  assignChanged(invitation, audience.view());
  if (columns.map(({ id }) => id).join() !== page.columns.map(({ id }) => id).join()) page.columns = columns;
  page.columns.forEach((column, i) => assignChanged(column, columns[i] ?? {}));
}

const sleep = (ms: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, ms));

/** drawSoon draws in the next frame. It pauses for as long as a frame took, so that a slow browser still reads responses. */
async function drawSoon(): Promise<void> {
  isOutdated = true;
  if (isDrawing) return;
  isDrawing = true;
  while (isOutdated) {
    await new Promise(requestAnimationFrame);
    const start = performance.now();
    draw();
    await sleep(0); // until the frame is painted
    await sleep(performance.now() - start);
  }
  isDrawing = false;
}

/** repeat runs work with pauses in between, while the page is visible, until isOver. */
async function repeat(pause: number, work: () => Promise<void>, isOver = () => false): Promise<void> {
  while (!isOver()) {
    if (!document.hidden) await work();
    void drawSoon();
    await sleep(pause);
  }
}

Alpine.data("replicas", () => ({
  page,
  select: (step: Step) => actions.select(step),
  run: () => actions.run(),
  checkInAt: (node: string) => actions.checkInAt(node),
  cut: (node: string) => actions.cut(node),
  reconnect: (node: string) => actions.reconnect(node),
  audience: invitation,
  toggleAudience: () => {
    audience.toggle();
    draw();
  },
  addServer: () => servers.add(),
  removeServer: (node: string) => servers.remove(node),
  openPhone: () => void open(`/demo/phone?lang=${document.documentElement.lang}`, "phone", "width=420,height=860"),
}));
scene.replicas = nodes.map(follow); // until the demo's own list has arrived
draw();
Alpine.start();
void repeat(demoInterval, () => actions.refreshCuts().catch(() => undefined)); // The next request tries again.
void repeat(demoInterval, () => readAudience().then((report) => audience.update(report), () => undefined));
void repeat(rosterInterval, () => servers.refresh().catch(() => undefined));
