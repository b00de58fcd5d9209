// The roll without a signal. It fills the form of the shell with a class that this phone has kept.
import { type Classes, keptClasses, pathOf, type Pupil, type Roll, runningRolls } from "./lib/classes";
import { start } from "./lib/rollform";
import { ulid } from "./lib/ulid";

const find = <T extends HTMLElement>(selector: string, parent: ParentNode = document): T => parent.querySelector(selector) as T;

/** seatOf returns a copy of the row of the pupil 0. The server takes it for an answer even without a tick. */
function seatOf(blank: HTMLElement, pupil: Pupil): HTMLElement {
  const seat = blank.cloneNode(true) as HTMLElement;
  for (const part of [seat, ...seat.querySelectorAll("*")]) {
    for (const name of ["id", "for", "name"]) {
      const value = part.getAttribute(name);
      if (value) part.setAttribute(name, value.replace(/0$/, String(pupil.id)));
    }
  }

  const reasons = find(".reasons", seat);
  reasons.setAttribute("aria-label", reasons.getAttribute("aria-label")?.replace("{0}", () => pupil.name) ?? "");
  find("strong", seat).textContent = pupil.name;
  Object.assign(find(".avatar", seat), { className: `avatar hue-${pupil.hue}`, textContent: pupil.initials });
  return seat;
}

function showForm(classes: Classes, roll: Roll): void {
  const template = find<HTMLTemplateElement>("#blank-roll");
  const form = document.importNode(find<HTMLFormElement>("form", template.content), true);
  form.setAttribute("action", roll.url);
  Object.assign(form.dataset, { group: roll.group, day: roll.day });
  const fields = { key: ulid(Date.now()), date: roll.date, session: roll.session };
  for (const [name, value] of Object.entries(fields)) find<HTMLInputElement>(`[name=${name}]`, form).value = String(value);

  const blank = find(".seat", form);
  const pupils = classes.pupils.filter(({ id }) => roll.pupils.includes(id));
  blank.replaceWith(...pupils.map((pupil) => seatOf(blank, pupil)));
  for (const title of form.querySelectorAll("[data-title]")) title.textContent = roll.group;
  for (const count of form.querySelectorAll("[data-size]")) count.textContent = count.textContent?.replace(/\d+/, String(pupils.length)) ?? "";

  find("header .small").textContent = roll.day;
  find("#taken").hidden = !roll.is_taken;
  find("#no-roll").hidden = true;
  template.replaceWith(form);
}

/** showTabs links the classes of a teacher who has several. */
function showTabs(rolls: Roll[], shown: Roll | undefined): void {
  const tabs = find("#rolls");
  for (const roll of rolls) {
    const link = tabs.appendChild(Object.assign(document.createElement("a"), { href: roll.url, textContent: roll.group }));
    if (roll === shown) link.setAttribute("aria-current", "page");
  }
  tabs.hidden = rolls.every((roll) => roll === shown);
}

/** askedRoll returns the roll that the address names. An address with another day than those of the phone has none. */
function askedRoll(all: Roll[], running: Roll[]): Roll | undefined {
  const { pathname, search, searchParams } = new URL(location.href);
  if (searchParams.has("date")) return all.find((roll) => (pathname + search).startsWith(roll.url));
  if (pathname === "/") return running.find((roll) => !roll.is_taken) ?? running[0];
  return running.find((roll) => `${pathOf(roll)}/`.startsWith(`${pathname}/`));
}

const classes = keptClasses();
if (classes) {
  const now = Date.now() + classes.ahead;
  const running = runningRolls(classes.rolls, now);
  const roll = askedRoll(classes.rolls.filter(({ from }) => from <= now), running);
  if (roll) showForm(classes, roll);
  showTabs(running, roll);
  start(classes);
}
