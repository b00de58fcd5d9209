// The page that enrols the cards of a group. It names one person at a time, assigns the next scan to that person, and
// saves the card in the background.
//
// A reader types card numbers in decimal or hexadecimal, and a text such as 12345678 fits both. While the reader's
// format is "untested", such a card waits in the list early until further cards reveal the format; see lib/format.ts.
import { formatOf, needsFormat } from "./lib/format";
import { optional } from "./lib/optional";
import { element, write } from "./lib/paired";
import { onScan } from "./lib/reader";
import type { Scan } from "./lib/scanner";
import { send } from "./lib/send";
import { withSession } from "./lib/session";
import { recall, remember } from "./lib/storage";
import { Texts } from "./lib/texts";
import { abortAfter } from "./lib/timeout";
import { play } from "./lib/tones";
import { ulid } from "./lib/ulid";
import { asViewer } from "./lib/viewer";

const timeout = 10_000; // of one attempt
const reactionTime = 1000; // a card this soon after a refusal was probably meant for the next person
const earlyKey = "hadir-early-cards";

/** Card is a text that was read for a user. */
interface Card {
  user: string;
  name: string;
  text: string;
  typed: boolean;
}

const field = element("card") as HTMLInputElement;
const form = field.form as HTMLFormElement;
const move = element("move") as HTMLFormElement;
const texts = new Texts(form.dataset["texts"] ?? "{}");
const rows = [...document.querySelectorAll<HTMLElement>("li[data-user]")];
const rowOf = (user: string): HTMLElement | undefined => rows.find((row) => row.dataset["user"] === user);

let format = form.dataset["format"] ?? "untested";
let early = JSON.parse(optional(() => sessionStorage.getItem(earlyKey)) ?? "[]") as Card[]; // read before the format was known
const keepEarly = (): void => optional(() => sessionStorage.setItem(earlyKey, JSON.stringify(early)));
// turn is the row of the person who gets the next card.
let turn = rows.find((row) => row.hasAttribute("aria-current"));
// last is the card that was read last.
let last: Card | undefined;
let refusal = { at: -Infinity, text: "" };
// queue saves the cards one after the other.
let queue = Promise.resolve();
let unsaved = 0;
const failures = new Map<string, string>(); // by user

function say(text: string, look: "done" | "alert"): void {
  write("note", text);
  Object.assign(element("note"), { className: look, hidden: false });
}

function refuse(text: string, reason: string): void {
  refusal = { at: performance.now(), text };
  say(reason, "alert");
  play("stop");
}

function showTurn(next: HTMLElement | undefined): void {
  turn?.removeAttribute("aria-current");
  turn = next;
  turn?.setAttribute("aria-current", "true");
  write("turn", turn?.dataset["name"] ?? texts.get("card.end"));
  write("replaces", turn?.dataset["digits"] ? texts.get("card.replaces", turn.dataset["digits"]) : "");
  (element("skip") as HTMLAnchorElement).search = `after=${(turn ?? rows[rows.length - 1])?.dataset["user"]}`;
}

/** offerMove shows the button that takes a card from the user from, and gives it to the card's person. */
function offerMove(card: Card, from: string): void {
  const values = { card: card.text, format: card.typed ? "typed" : format, from };
  for (const [name, value] of Object.entries(values)) (move.elements.namedItem(name) as HTMLInputElement).value = value;
  move.action = `${location.pathname}?user_id=${card.user}`;
  write("move-card", texts.get("card.move", card.name));
  move.hidden = false;
}

/** save sends a card until the server has decided, and shows the result. */
async function save(card: Card, learned: string): Promise<void> {
  const body = new URLSearchParams({ card: card.text, key: ulid(Date.now()), format: card.typed ? "typed" : learned });
  const url = asViewer(`${location.pathname}?user_id=${card.user}`);
  const response = await withSession(() => send({
    post: () => fetch(url, { method: "POST", body, signal: abortAfter(timeout) }),
    waiting: () => say(texts.get("enrol.waiting"), "alert"),
    sleep: (ms) => new Promise((done) => setTimeout(done, ms)),
    random: Math.random,
  }));
  const page = new DOMParser().parseFromString(await response.text(), "text/html");
  const tally = page.getElementById("tally");
  const reason = page.querySelector("#wrong-card") ?? page.querySelector(".problem, #unsaved") ?? page.querySelector("h1");
  const holder = page.querySelector<HTMLInputElement>("#move [name=from]")?.value;
  if (holder) offerMove(card, holder);
  if (!response.ok || !tally) return fail(card, reason?.textContent ?? "");

  const fresh = page.querySelector<HTMLElement>(`li[data-user="${card.user}"]`);
  const row = rowOf(card.user);
  if (row && fresh) {
    row.dataset["digits"] = fresh.dataset["digits"];
    row.textContent = "";
    row.append(...fresh.childNodes);
  }
  write("tally", tally.textContent ?? "");
  showFailure(card, "");
  if (performance.now() - refusal.at > reactionTime) say(texts.get("card.saved", card.name), "done");
}

/** fail shows that a card is not saved. Its person gets the turn again, unless later cards have been read. */
function fail(card: Card, reason: string): void {
  showFailure(card, texts.get("enrol.failed", card.name, reason.trim()));
  early = early.filter((other) => other !== card);
  keepEarly();
  play("stop");
  if (card !== last) return;
  last = undefined;
  refusal = { at: performance.now(), text: card.text };
  element("note").hidden = true;
  showTurn(rowOf(card.user));
}

function showFailure(card: Card, text: string): void {
  if (text) failures.set(card.user, text);
  else failures.delete(card.user);
  write("failures", [...failures.values()].join(" "));
  element("failures").hidden = failures.size === 0;
}

function enqueue(card: Card): void {
  const learned = format;
  unsaved += 1;
  queue = queue.then(() => save(card, learned)).catch((error: unknown) => fail(card, String(error))).finally(() => (unsaved -= 1));
}

/** take saves a card, or keeps it in early until further cards reveal the reader's format. */
function take(card: Card): void {
  early = early.filter(({ user }) => user !== card.user);
  if (format !== "untested" || card.typed) {
    enqueue(card);
  } else {
    format = formatOf([...early, card].map(({ text }) => text)) ?? format;
    if (format === "untested") {
      early.push(card);
      if (needsFormat(card.text)) say(texts.get("enrol.early", card.name), "alert");
      else enqueue(card);
    } else {
      // A card that was saved as decimal is saved again if the reader turns out to be hexadecimal.
      const wasMisread = ({ text }: Card): boolean => format === "hex" && text.length === card.text.length;
      [...early.splice(0).filter((other) => needsFormat(other.text) || wasMisread(other)), card].forEach(enqueue);
    }
  }
  keepEarly();
}

/**
 * isOfAnotherReader reports whether a text probably comes from a decimal reader, although the known format is
 * hexadecimal. Ten digits suggest that, unless this reader has already typed a hexadecimal number of five bytes.
 */
function isOfAnotherReader(text: string): boolean {
  if (/^\d{10}$/.test(text)) return format.startsWith("hex") && !recall<{ fiveBytes: boolean }>("enrolment").fiveBytes;
  if (/^[\da-f]{10}$/i.test(text)) remember("enrolment", { fiveBytes: true });
  return false;
}

/** read assigns a scan to the person whose turn it is, unless the scan is incomplete, repeated or doubtful. */
function read({ text, kind }: Scan): void {
  if (!turn) return refuse(text, texts.get("card.end"));
  const { user = "", name = "" } = turn.dataset;
  const isRetry = refusal.text !== "" && text.includes(refusal.text);
  if (kind === "broken") return refuse(text, texts.get("enrol.again", name));
  if (performance.now() - refusal.at < reactionTime && !isRetry) return refuse(refusal.text, texts.get("enrol.again", name));
  move.hidden = true;
  if (text === last?.text) {
    const isWaiting = format === "untested" && !last.typed && needsFormat(text);
    if (!isWaiting) offerMove({ ...last, user, name }, last.user);
    return say(texts.get("enrol.repeated", last.name), "alert");
  }
  if (kind === "whole" && isOfAnotherReader(text)) return refuse(text, texts.get("enrol.other_reader"));

  refusal.at = -Infinity;
  last = { user, name, text, typed: kind === "typed" };
  showTurn(rows.slice(rows.indexOf(turn) + 1).find((row) => !row.dataset["digits"]));
  take(last);
}

const end = onScan(field, read);
form.addEventListener("submit", (event) => {
  event.preventDefault();
  end();
});
addEventListener("beforeunload", (event) => unsaved > 0 && event.preventDefault());

if (format !== "untested") early.splice(0).filter(({ text }) => needsFormat(text)).forEach(enqueue); // it has been tested since
keepEarly();
for (const { name, text } of early) if (needsFormat(text)) say(texts.get("enrol.early", name), "alert");
