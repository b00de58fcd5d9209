// The offline roll call. The service worker shows an empty form, the shell. This script fills it with a class that this
// phone has stored; see lib/classes.ts.
import { type Classes, keptClasses, openRolls, type Pupil, type Roll } from "./lib/classes";
import { forgetOldNames } from "./lib/confirmedforms";
import { recoverForms } from "./lib/keptforms";
import { takeOverForm } from "./lib/rollform";
import { clearOnSignOut } from "./lib/tabs";
import { ulid } from "./lib/ulid";
import { UnsentList } from "./lib/unsentlist";

const find = <T extends HTMLElement>(selector: string, parent: ParentNode = document): T => parent.querySelector(selector) as T;

/**
 * seatOf returns a pupil's row, as a copy of the blank row. The server treats it as answered even if it is unchecked.
 */
function seatOf(blank: HTMLElement, pupil: Pupil): HTMLElement {
  const seat = blank.cloneNode(true) as HTMLElement;
  for (const part of [seat, ...seat.querySelectorAll("*")]) {
    for (const name of ["id", "for", "name"]) {
      const value = part.getAttribute(name);
      if (value) part.setAttribute(name, value.replace(/0$/, String(pupil.id)));
    }
  }

  const reasons = find(".reasons", seat);
  reasons.setAttribute("aria-label", reasons.getAttribute("aria-label")?.replace("@", () => pupil.name) ?? "");
  find("strong", seat).textContent = pupil.name;
  Object.assign(find(".avatar", seat), { className: `avatar hue-${pupil.hue}`, textContent: pupil.initials });
  return seat;
}

/**
 * leaveRowsOpen prepares a roll call that is already taken, whose answers this phone lacks. It clears the reasons, so
 * that the server keeps the stored answer of each row that the teacher leaves empty.
 */
function leaveRowsOpen(form: HTMLFormElement): void {
  form.className = "roll started";
  for (const part of form.querySelectorAll(".heading, .foot p")) part.remove();
  for (const reason of form.querySelectorAll<HTMLInputElement>(".reasons input")) reason.checked = false;
}

function showForm(classes: Classes, roll: Roll): void {
  const template = find<HTMLTemplateElement>("#blank-roll");
  const form = document.importNode(find<HTMLFormElement>("form", template.content), true);
  form.setAttribute("action", roll.url);
  Object.assign(form.dataset, { group: roll.group, day: roll.day });
  const fields = { key: ulid(Date.now()), date: roll.date, session: roll.session, is_today: "on" };
  for (const [name, value] of Object.entries(fields)) find<HTMLInputElement>(`[name=${name}]`, form).value = String(value);

  const blank = find(".seat", form);
  const pupils = classes.pupils.filter(({ id }) => roll.pupils.includes(id));
  blank.replaceWith(...pupils.map((pupil) => seatOf(blank, pupil)));
  for (const title of form.querySelectorAll("[data-title]")) title.textContent = roll.group;
  for (const count of form.querySelectorAll("[data-size]")) count.textContent = count.textContent?.replace(/\d+/, String(pupils.length)) ?? "";
  if (roll.is_taken) leaveRowsOpen(form);

  find("header .small").textContent = roll.day;
  Object.assign(find("#taken"), { hidden: !roll.is_taken }).prepend(`${roll.group}: `);
  find("#no-roll").hidden = true;
  template.replaceWith(form);
}

/** showTabs links to the other roll calls of a teacher who has several today. */
function showTabs(rolls: Roll[], shown: Roll | undefined): void {
  const tabs = find("#rolls");
  for (const roll of rolls) {
    const link = tabs.appendChild(Object.assign(document.createElement("a"), { href: roll.url, textContent: roll.group }));
    if (roll === shown) link.setAttribute("aria-current", "page");
  }
  tabs.hidden = rolls.every((roll) => roll === shown);
}

/**
 * askedRoll returns the roll call that the page's URL asks for, or undefined if this phone lacks it. A URL with a date
 * may ask for any roll call that has begun. Otherwise it gets today's most likely one: of the class in the URL, or of
 * any class on the home page.
 */
function askedRoll(begun: Roll[], open: Roll[]): Roll | undefined {
  const { pathname, search, searchParams } = new URL(location.href);
  if (searchParams.has("date")) return begun.find(({ url }) => (pathname + search).startsWith(url));
  return open.find(({ url }) => pathname === "/" || url.replace("?", "/").startsWith(`${pathname}/`));
}

find("#saved").hidden = !location.search.includes("did=called"); // The roll is stored, and its confirmation did not load.
const classes = keptClasses();
if (classes) {
  const now = Date.now() + classes.ahead;
  const open = openRolls(classes.rolls, now);
  const roll = askedRoll(classes.rolls.filter(({ opens }) => opens <= now), open);
  if (roll) showForm(classes, roll);
  showTabs(classes.rolls.filter((other) => open.includes(other)), roll);

  // Each restore from a backup begins a new epoch, after which phones resend their forms. This offline page knows only
  // the epoch of the stored classes, so it resends nothing. The next page from a server does.
  const list = new UnsentList({ ...classes, epoch: classes.epoch ?? "" });
  takeOverForm(list);
  void list.sendDue().then((confirmation) => confirmation && !roll && location.replace(confirmation));
  void list.recovered.then(forgetOldNames);
} else {
  void recoverForms({ epoch: "" }).then(forgetOldNames);
}

clearOnSignOut("user", "/");
