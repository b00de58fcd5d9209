// Runs on the staff's live lists of pupils, such as a teacher's class, or the front desk's list of late and
// missing pupils. It submits the buttons in a row without leaving the page. While the user works on the list, it holds
// the rows in place, so that a refresh cannot move another pupil under the user's finger.
import { ask } from "./ask";
import { isSignedOut, pageOf, reasonIn } from "./deliver";
import { encode, type Fields, read } from "./fields";
import { submitOnce } from "./once";
import { noteConfirmed } from "./resend";
import { seek } from "./seek";
import { send } from "./send";
import { originOf, readSender } from "./sender";
import { guardTexts, withSession } from "./session";
import { Texts } from "./texts";
import { abortAfter } from "./timeout";
import { ulid } from "./ulid";
import { asViewer } from "./viewer";

const holdTime = 4000; // how long the rows keep their order after a touch
const minBusyTime = 500; // a row stays busy this long, so that a double tap cannot hit the undo button
const timeout = 10_000; // of one attempt

// part is the element that poll.ts refreshes from the server. It gets the event hadir:shown after each refresh.
const part = document.querySelector("[data-live]") as HTMLElement;
const toast = document.querySelector(".toast") as HTMLElement;
const texts = new Texts(toast.dataset["texts"] ?? "{}");
const sender = readSender();

const busy = new Set<string>(); // ids of the rows whose change is being sent
const unanswered = new Set<string>(); // ids of the busy rows that still wait for the server's decision
const waiting = new Set<string>(); // ids of the unanswered rows for which an attempt has failed
const refusals = new Map<string, string>(); // texts by row, until it is sent again or the toast is touched
const outcomes = new Map<string, string>(); // texts by row, from the data-done of its confirmed form
const heights = new Map<string, number>(); // of the rows by id, in pixels, while they are held

const rows = (): NodeListOf<HTMLElement> => part.querySelectorAll("li[id]");
const sleep = (ms: number): Promise<void> => new Promise((done) => setTimeout(done, ms));
const refresh = (index?: number): boolean => document.dispatchEvent(new CustomEvent("hadir:refresh", { detail: index }));

/** showOutcome corrects the inert copy of a row that has left its list, because no refresh updates that copy. */
function showOutcome(row: HTMLElement): void {
  const outcome = outcomes.get(row.id);
  const state = row.querySelector(".grow > .small");
  if (!outcome || !state || !row.hasAttribute("inert")) return;
  state.textContent = outcome;
  row.querySelector(".letter")?.remove();
}

/** show applies this script's state to the rows, which a refresh resets, and lists the problems in the toast. */
function show(): void {
  for (const row of rows()) {
    row.classList.toggle("busy", busy.has(row.id));
    showOutcome(row);
    row.style.minBlockSize = heights.has(row.id) ? `${heights.get(row.id)}px` : "";
  }
  const later = waiting.size > 0 ? [texts.count("send.waiting", waiting.size, waiting.size)] : [];
  const text = [...refusals.values(), ...later].join(" ");
  if (toast.textContent !== text) toast.textContent = text;
}

/** shown resolves when the rows include a raft index, or after the timeout. */
function shown(index: number): Promise<void> {
  return new Promise((done) => {
    const check = (event: Event): unknown => (event as CustomEvent<number>).detail >= index && done();
    part.addEventListener("hadir:shown", check);
    setTimeout(() => {
      part.removeEventListener("hadir:shown", check);
      done();
    }, timeout);
  });
}

/**
 * stamp returns the fields that a form needs to be resent after a restore from a backup: the time of the press, and the
 * origin, which states for which school and user, and when, the rows were read. That is now, because the rows are
 * refreshed continuously.
 */
function stamp(): Fields {
  const now = Date.now() + sender.ahead;
  return { ...originOf({ ...sender, now }), taken_at: String(now) };
}

/**
 * submit sends the form of a row. After its confirmation, a form with data-resend stays on this phone, in case a
 * restore loses it; see resend.ts.
 */
async function submit(form: HTMLFormElement, button: HTMLButtonElement, row: Element): Promise<void> {
  const isKept = form.matches("[data-resend]");
  const fields = { ...read(form), ...(isKept && stamp()), back: null, [button.name]: button.value, key: ulid(Date.now()) };
  const title = [button.getAttribute("aria-label"), read(form)["date"]].join(" · ");
  const action = form.getAttribute("action") ?? ""; // a refresh may reuse the form for another one
  const done = form.dataset["done"];
  const { id } = row;
  const name = row.querySelector("strong")?.textContent ?? "";
  const rested = sleep(minBusyTime);
  busy.add(id);
  unanswered.add(id);
  refusals.delete(id);
  outcomes.delete(id);
  show();
  // Send the form until a server has decided it.
  const response = await withSession(() => send({
    post: () => ask(asViewer(action), { method: "POST", body: encode(fields), signal: abortAfter(timeout) }),
    waiting: () => {
      waiting.add(id);
      show();
    },
    sleep,
    random: Math.random,
  }));
  unanswered.delete(id);
  waiting.delete(id);
  if (isSignedOut(response) || !response.ok) {
    const reason = response.ok ? guardTexts().get("guard.signed_out") : reasonIn(await pageOf(response));
    refusals.set(id, texts.get("send.refused", name, reason));
  } else {
    if (isKept) noteConfirmed(action, { user: sender.user, title, fields }, sender, response);
    if (done) outcomes.set(id, done);
  }
  // The row stays busy until a refresh includes this change.
  const index = Number(response.headers.get("X-Hadir-Index"));
  show();
  refresh(index);
  await Promise.all([rested, shown(index)]);
  busy.delete(id);
  show();
}

let release = 0;

/** hold keeps the order and the heights of the rows for a while after each touch. */
function hold(event: Event): void {
  if (!(event.target as Element).closest("[data-steady]")) return;
  if (heights.size === 0) rows().forEach((row) => row.closest("[data-steady]") && heights.set(row.id, row.getBoundingClientRect().height));
  part.dataset["held"] = "true";
  clearTimeout(release);
  release = setTimeout(() => {
    part.dataset["held"] = "false";
    heights.clear();
    outcomes.clear();
    refresh();
  }, holdTime);
}

part.dataset["held"] = "false";
for (const type of ["pointerdown", "pointermove", "keydown"]) part.addEventListener(type, hold);
part.addEventListener("hadir:shown", show);
part.addEventListener("submit", (event) => {
  const form = event.target as HTMLFormElement;
  const row = form.closest("li[id]");
  if (!row || !form.matches("[data-send]")) return;
  const button = event.submitter as HTMLButtonElement | null;
  if (!button) return; // an old browser sends the plain form
  event.preventDefault();
  if (!busy.has(row.id)) void submit(form, button, row);
});

const unansweredSearch = document.querySelector<HTMLElement>("#unanswered");
if (unansweredSearch) seek(document.querySelector("#q") as HTMLInputElement, part, unansweredSearch);

// The dialog for a late arrival is loaded once: a refresh would replace its idempotency key and the chosen reason.
const sheet = document.querySelector<HTMLElement>(".sheet [data-poll]");
sheet?.addEventListener("hadir:shown", () => sheet.querySelector(".reason") && (sheet.dataset["poll"] = ""));
sheet?.addEventListener("submit", submitOnce);

toast.addEventListener("click", () => {
  refusals.clear();
  show();
});

// Changes that wait exist only in this page.
addEventListener("beforeunload", (event) => unanswered.size > 0 && event.preventDefault());
document.addEventListener("hadir:session-ended", (event) => unanswered.size + refusals.size > 0 && event.preventDefault());
addEventListener("beforeprint", () => part.querySelectorAll("details").forEach((details) => (details.open = true)));
