// The dialog for sickness and leave. Its button names the chosen days. A notice lists the days whose attendance code
// "present" or "late" the leave would replace.
import { dropDraft, keepDraft } from "./lib/draft";
import { type Run, runsOf, spell } from "./lib/spelled";
import { Texts } from "./lib/texts";
import { sendWithPhoto } from "./lib/withphoto";

/** Overruled is a session (a part of a school day) whose attendance code the leave would replace. */
interface Overruled {
  day: string;
  number: number; // of the session
  code: string;
}

const sheet = document.querySelector(".leavesheet") as HTMLElement;
const form = sheet.querySelector("form") as HTMLFormElement;
const button = form.querySelector("button.main") as HTMLButtonElement;
const notice = form.querySelector("[data-notice]") as HTMLElement;
const otherDates = form.querySelector<HTMLInputElement>("#other-dates");
const tiles = [...form.querySelectorAll<HTMLInputElement>('[name^="on."]')];

const texts = new Texts(form.dataset["texts"] ?? "");
const overruled = JSON.parse(form.dataset["overruled"] ?? "") as Record<string, Overruled[] | null>;
const today = form.dataset["today"] ?? "";
const isRequest = form.hasAttribute("data-request");
const firstField = form.querySelector<HTMLInputElement>("#first");
// proposedFirst is the first day that the server has filled in. It is "" once the user has changed that field.
let proposedFirst = firstField?.defaultValue ?? "";

const valueOf = (name: string): string => String(new FormData(form).get(name) ?? "").trim();
const wordFor = (kind: string): string => texts.get(`leaveword.${kind}`);

/** chosenRuns returns the chosen days as ranges of consecutive days. */
function chosenRuns(): Run[] {
  if (!otherDates?.checked) return runsOf(tiles.filter((tile) => tile.checked).map((tile) => tile.value));
  const first = valueOf("first");
  const last = valueOf("last") || first;
  return first && first <= last ? [[first, last]] : [];
}

/** describe writes the chosen kind, days and hours on the button, and updates the notice. */
function describe(): void {
  const runs = chosenRuns();
  const kind = valueOf("kind") || valueOf("code");
  const session = Number(valueOf("session"));
  const [from, until] = [valueOf("from"), valueOf("until")];

  const hours = [from && texts.get("leave.from", from), until && texts.get("leave.until", until)].join(" ").trim();
  const when = [spell(runs, today, texts), session && texts.get(`session.${session}`), hours].filter(Boolean).join(", ");
  const label = isRequest ? texts.get("spelled.send", wordFor(kind), when) : texts.get("spelled.save", wordFor(kind), when);
  button.textContent = runs.length > 0 ? label : texts.get("spelled.none");

  // Leave for only some hours replaces no attendance code, so it gets no notice.
  const isChosen = (s: Overruled): boolean => runs.some(([first, last]) => first <= s.day && s.day <= last) && (!session || s.number === session);
  showNotice(hours ? [] : (overruled[kind] ?? []).filter(isChosen), kind);
}

function showNotice(sessions: Overruled[], kind: string): void {
  notice.hidden = sessions.length === 0;
  const days = spell(runsOf(sessions.map((s) => s.day)), today, texts);
  const codes = [...new Set(sessions.map((s) => wordFor(s.code)))].join("/");

  // The two codes are bold. They stand between the separators, and so get the odd indexes.
  const values = [days, `|${codes}|`, `|${wordFor(kind)}|`];
  const sentence = isRequest ? texts.get("spelled.would_change", ...values) : texts.get("spelled.changes", ...values);
  notice.textContent = "";
  notice.append(...sentence.split("|").map((text, i) => (i % 2 ? Object.assign(document.createElement("strong"), { textContent: text }) : text)));
}

/** choose lets the user pick either day tiles or other dates, never both. */
function choose(box: HTMLInputElement): void {
  if (box !== otherDates && !tiles.includes(box)) return;
  if (box.checked) {
    for (const other of box === otherDates ? tiles : [otherDates]) if (other) other.checked = false;
  }
  enableDates();
}

/** followLast keeps the proposed first day from lying after the last day that the user enters. */
function followLast(field: HTMLInputElement): void {
  if (field === firstField) proposedFirst = "";
  if (field.name !== "last" || !firstField || !proposedFirst) return;
  firstField.value = field.value && field.value < proposedFirst ? field.value : proposedFirst;
}

/** enableDates keeps a hidden date that is out of range from blocking the form. */
function enableDates(): void {
  form.querySelectorAll<HTMLInputElement>('[type="date"]').forEach((field) => (field.disabled = !otherDates?.checked));
}

form.addEventListener("change", ({ target }) => {
  choose(target as HTMLInputElement);
  describe();
});
form.addEventListener("input", ({ target }) => {
  followLast(target as HTMLInputElement);
  describe();
});
keepDraft(form);
// A draft, or a form that the server has refused, contains the user's own first day.
if (firstField?.value !== proposedFirst || form.hasAttribute("data-refused")) proposedFirst = "";
for (const close of document.querySelectorAll(".scrim, .leavesheet > .lead a")) close.addEventListener("click", dropDraft);
enableDates();
describe();

const photo = form.querySelector<HTMLElement>("[data-photo]");
if (photo) sendWithPhoto(form, photo);

// A departure has its own button, so it replaces the form while it is open.
const departure = sheet.querySelector<HTMLDetailsElement>("#departure");
departure?.addEventListener("toggle", () => (form.hidden = departure.open));

// The sheet is modal: the rest of the page takes no focus, and Escape closes the sheet.
for (const element of document.querySelectorAll("body > :not(main):not(dialog), main > :not(.leavesheet):not(.scrim)")) {
  element.setAttribute("inert", "");
}
if (!sheet.contains(document.activeElement)) sheet.focus();
sheet.addEventListener("keydown", ({ key }) => {
  if (key === "Escape") sheet.querySelector<HTMLElement>(".lead a")?.click();
});
