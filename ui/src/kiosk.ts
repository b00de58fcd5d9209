// The kiosk: a tablet at the gate at which people scan their cards. In this file, a card also means one such scan. Each
// card is stored on the tablet before it is sent, and gets a result on the screen within a second.
//
// The outbox is the tablet's queue of unsent cards. A card's direction is "in" for an arrival and "out" for a
// departure. A look is the kind of result on the screen. For example, "stored" means that the card waits on the tablet,
// and "desk" sends its holder to the school's front desk.
import { browser } from "./lib/browser";
import { onCamera } from "./lib/camera";
import { warn } from "./lib/compare";
import { cardStore, ConfirmedCards, type History } from "./lib/confirmed";
import { type Body, type CheckIn, type Deps, type Direction, Outbox } from "./lib/outbox";
import { element, onResume, Paired, refreshInterval, responseTimeout, type State, write } from "./lib/paired";
import { inDigits } from "./lib/printed";
import { isPlausible, onScan } from "./lib/reader";
import { SpareStore } from "./lib/spare";
import { Texts } from "./lib/texts";
import { play, type Tone } from "./lib/tones";
import { Uptime } from "./lib/uptime";

const patience = 800; // after this time without a response, a card is shown as stored
const flipTime = 10_000; // how long a direction that was chosen with the button waits for a card
const resendPause = 100; // A server accepts ten cards a second, so this leaves its burst limit to new cards.
const owner = -1; // the outbox owner of all cards, so that they are still sent after a new pairing

/** KioskState is the response to /kiosk/state. */
interface KioskState extends State, History {
  departures?: Array<[number, number]>; // the time ranges in which most cards are departures
  barcodes?: boolean; // the barcode of a pupil's school number or national number counts as a card
}

/** Memory is what the kiosk stores in localStorage, so that it survives a reload. */
interface Memory {
  school?: string; // with which the kiosk was last paired
  day: string;
  count: number; // of the cards on that day
  latest: string[]; // times of the last ones
}

/** Result is the response to a card. */
interface Result {
  look: keyof typeof tones;
  type?: Direction;
  at?: number;
  late?: number;
  person?: string;
  replaced?: boolean; // the unknown card is a printed one
}

const tones = {
  in: "pass", out: "pass", again: "pass", stored: "pass", late: "late", unknown: "stop", desk: "stop", unreadable: "stop",
} satisfies Record<string, Tone>;

const texts = new Texts(document.body.dataset["texts"] ?? "{}");
const kiosk = new Paired<KioskState, Memory>("kiosk", { day: "", count: 0, latest: [] });
const { memory } = kiosk;
const uptime = new Uptime(() => Date.now());

let pressed: { direction: Direction | undefined; until: number } | undefined; // the last press of the button
let current: Body | undefined; // of the card whose result is shown or awaited
let showUnsent: (() => void) | undefined; // shows the current card's result if no server responds
let broken = false; // the script has failed to send
let timer = 0; // shows or hides that result

/** noteSchool records the school of the next cards. Another school starts with a new count. */
function noteSchool(school: string | undefined): void {
  if (!school || school === memory.school) return;
  if (memory.school) Object.assign(memory, { count: 0, latest: [] });
  memory.school = school;
  kiosk.remember();
}

noteSchool(document.body.dataset["school"]); // The offline page names no school.

/** usual returns the direction of most cards at this time. */
function usual(): Direction {
  return memory.state?.departures?.some(([from, until]) => from <= kiosk.now() && kiosk.now() < until) ? "out" : "in";
}

/**
 * chosen returns the direction that was chosen with the button, until that choice expires. Without a choice, the
 * schedule of the card's holder decides.
 */
function chosen(): Direction | undefined {
  return pressed && performance.now() < pressed.until ? pressed.direction : undefined;
}

/** offered returns what the button chooses next: the unusual direction, then the usual one, then none. */
function offered(): Direction | undefined {
  if (!chosen()) return usual() === "in" ? "out" : "in";
  return chosen() === usual() ? undefined : usual();
}

/** showWaiting updates the idle screen: the direction, the time, and today's count. */
function showWaiting(): void {
  const day = kiosk.clock().day(kiosk.now());
  if (memory.day !== day) Object.assign(memory, { day, count: 0, latest: [] });
  write("name", memory.state ? `· ${memory.state.name}` : "");
  write("direction", texts.get(`kiosk.direction.${chosen() ?? "any"}`));
  write("flip", texts.get(`kiosk.choose.${offered() ?? "none"}`));
  write("time", kiosk.clock().short(kiosk.now()));
  write("count", [texts.count("kiosk.count", memory.count, memory.count), ...memory.latest].join(" · "));
}

function showResult({ look, type, at = kiosk.now(), late = 0, person = "", replaced }: Result): void {
  const { dataset } = element("result");
  const time = kiosk.clock().short(at);
  const isNewTone = tones[dataset["look"] as Result["look"]] !== tones[look];
  dataset["look"] = look;
  const message = replaced ? "replaced" : look;
  write("heading", texts.get(`kiosk.${message}`, time, late));
  write("person", person);
  const advice = look === "again" && type ? `kiosk.again.${type}` : `kiosk.${message}.text`;
  write("advice", look === "in" || look === "out" ? "" : texts.get(advice, time));
  clearTimeout(timer);
  timer = setTimeout(hideResult, tones[look] === "pass" ? 2000 : 4000);
  if (isNewTone) play(tones[look]);
}

function hideResult(): void {
  clearTimeout(timer);
  current = showUnsent = undefined;
  delete element("result").dataset["look"];
  for (const id of ["heading", "person", "advice"]) write(id, "");
}

async function waitingCards(): Promise<CheckIn[]> {
  return (await outbox.undecided()).filter((c) => c.state === "waiting");
}

async function countUnsent(): Promise<void> {
  const unsent = (await waitingCards()).filter((c) => c.body.client_time !== current?.client_time);
  const count = unsent.length + (confirmed.progress?.pending ?? 0);
  write("unsent", count > 0 ? texts.get("kiosk.unsent", count) : "");
}

/** changed shows the server's response to a card, if the screen is still about that card. */
function changed({ body, state, answer }: CheckIn): void {
  if (state === "waiting" || body.client_time !== current?.client_time || body.card !== current.card) return;
  const result: Result = state === "refused" ? { look: "unreadable" } : (answer as Result);
  if (result.look !== element("result").dataset["look"]) showResult({ at: Date.parse(body.client_time), ...result });
}

const deps = browser("/kiosk/cards", responseTimeout);
const store = new SpareStore(deps.store, () => performance.now());

/**
 * failed handles an error of the disk or the script. The current card may be lost, so its holder is sent to the front
 * desk.
 */
function failed(error: unknown): void {
  console.error(error);
  broken = true;
  if (current && (element("result").dataset["look"] ?? "stored") === "stored") showResult({ look: "desk" });
}

/**
 * send posts a card for the outbox. It reports every status above 400 as 503, so that the outbox retries: a lost
 * pairing must not discard the card. It stores a confirmed card before the outbox deletes it, so that the card is
 * on disk at every moment.
 */
async function send(checkIn: CheckIn): ReturnType<Deps["send"]> {
  const reply = await deps.send(checkIn);
  broken = false;
  if (!reply && !element("result").dataset["look"]) showUnsent?.();
  if (reply?.status === 201) await confirmed.keep(checkIn.key, checkIn.body, reply.answer).catch(console.error);
  return reply && reply.status > 400 ? { ...reply, status: 503 } : reply;
}

// The server always uses the time at which a kiosk has read a card, so a delayed card is never marked as offline.
const outbox = new Outbox({ ...deps, store, send, changed, failed, school: () => memory.school }, owner, { maxDelay: Infinity, maxWait: 3000 });

/** resend sends a confirmed card once no new card waits. It bypasses the outbox, so it shows no result. */
async function resend(key: string, body: Body): ReturnType<Deps["send"]> {
  do {
    await new Promise((done) => setTimeout(done, resendPause));
  } while ((await waitingCards()).length > 0);
  return deps.send({ key, owner, body, madeAt: deps.now(), tries: 0, state: "waiting", status: 0 });
}

const confirmed = new ConfirmedCards({ store: cardStore(), send: resend, now: () => kiosk.now() });

/** scanned checks in the text of a whole scan, from any source. The server decides what the text means. */
async function scanned(text: string): Promise<void> {
  kiosk.upkeep.noteUse();
  const card = inDigits(text);
  hideResult();
  if (!isPlausible(card)) return showResult({ look: "unreadable" });
  await loaded;
  const format = memory.state?.format ?? "untested";
  const at = kiosk.now();
  const type = chosen();
  const body: Body = { ...(type && { type }), card, card_format: format, client_time: new Date(at).toISOString() };
  const began = performance.now();
  current = body;
  pressed = undefined;
  // Store the card, and count it unless it repeats a card that still waits.
  const stored = await outbox.add(body).catch(failed);
  if (stored?.body === body) {
    memory.count += 1;
    memory.latest = [kiosk.clock().short(at), ...memory.latest].slice(0, 3);
    kiosk.remember();
  }
  showWaiting();
  if (current !== body || element("result").dataset["look"]) return; // another card or the response was faster
  if (!stored) return showResult({ look: "desk" });
  current = stored.body; // an earlier one, if the card is still waiting
  // If no server responds in time, show whether the card is safe on the tablet.
  showUnsent = () => {
    showResult({ look: store.isSafe(stored.key) && !broken ? "stored" : "desk", at: Date.parse(stored.body.client_time) });
  };
  timer = setTimeout(showUnsent, patience - (performance.now() - began));
}

/**
 * report returns the query that tells the server how many cards it lacks, including those that a restore has lost. The
 * uptime shows whether a silent kiosk was merely offline.
 */
function report(waiting: number): string {
  const { epoch = "", pending = 0, refused = 0 } = confirmed.progress ?? {};
  return `?unsent=${waiting + pending}&refused=${refused}&epoch=${encodeURIComponent(epoch)}&uptime=${uptime.tick()}`;
}

/**
 * resume sends the waiting cards and reads the kiosk's state. It reports how many cards are unsent, so that the server
 * holds back its messages to parents about absences.
 */
async function resume(): Promise<void> {
  void outbox.drain();
  const unsent = await waitingCards();
  if (!unsent.every(({ key }) => store.isSafe(key))) kiosk.upkeep.noteUse(); // A reload would lose those cards.
  const state = await kiosk.refresh(report(unsent.length));
  noteSchool(state?.school);
  if (state) confirmed.reconcile(state).catch(console.error);
  if (state || kiosk.isTimeUnknown) warn(kiosk.clock(), state?.time_is_checked ? undefined : state?.now);
  element("clock-unknown").hidden = !kiosk.isTimeUnknown;
  showWaiting();
}

const first = onResume(resume);
// The first card waits briefly for the state, because the format may be new.
const loaded = Promise.race([first, new Promise((done) => setTimeout(done, patience))]);

onScan(element("scan") as HTMLInputElement, ({ text, kind }) => {
  if (kind === "whole") return void scanned(text);
  hideResult();
  showResult({ look: "unreadable" });
});
onCamera(texts, () => Boolean(memory.state?.barcodes), (text) => void scanned(text));
element("flip").addEventListener("click", () => {
  pressed = { direction: offered(), until: performance.now() + flipTime };
  showWaiting();
});
setInterval(() => void resume(), refreshInterval);
setInterval(() => {
  uptime.tick();
  showWaiting();
  void countUnsent();
}, 1000);
showWaiting();
