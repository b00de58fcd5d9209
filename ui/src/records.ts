// The live table of check-ins. New rows appear at the top, unless the user is reading or has paused the table.
//
// lib/poll.ts refreshes the table. It sends hadir:fresh before it shows a response, and hadir:shown afterwards. To keep
// responses small, the server replaces the rows that the page already has by placeholder rows, which list their
// numbers.
import { Texts } from "./lib/texts";

const fullInterval = 10_000; // between two requests for all rows, which also bring changed names and erasures
const pausedPace = 1000; // between two refreshes while rows are held back

const table = document.querySelector("#records") as HTMLElement;
const pause = document.querySelector("#pause") as HTMLButtonElement;
const held = document.querySelector("#held") as HTMLButtonElement;
const texts = new Texts(held.dataset["texts"] ?? "{}");
const { pace = "" } = table.dataset;

let fullAt = performance.now(); // when all rows were last shown
let isBehind = false; // a response was held back

const rowsOf = (part: Element): HTMLElement[] => [...part.querySelectorAll<HTMLElement>("tbody tr")];
const isPaused = (): boolean => pause.getAttribute("aria-pressed") === "true";

/** refreshAll fetches all rows. */
function refreshAll(): void {
  delete table.dataset["since"];
  table.dispatchEvent(new CustomEvent("hadir:changed", { detail: 0 }));
}

/** isHeld reports whether the rows must stay: the user has paused them, has scrolled down, or has the focus in them. */
function isHeld(): boolean {
  return isPaused() || table.getBoundingClientRect().top < 0 || table.contains(document.activeElement);
}

/** askForNewRows makes the request after the next event omit the rows that the page has. */
function askForNewRows(): void {
  const { epoch = "", seq = "" } = table.querySelector<HTMLElement>("[data-seq]")?.dataset ?? {};
  table.dataset["since"] = new URLSearchParams({ epoch, after: seq }).toString();
}

/** knownIn returns the ids of the rows that a placeholder row stands for. */
const knownIn = (row: HTMLElement): string[] => row.dataset["known"]?.split(" ").map((seq) => `event-${seq}`) ?? [];

/** announce shows how many rows are held back. If new rows fill the whole response, its next page may have more. */
function announce(fresh: HTMLElement): void {
  const rows = rowsOf(fresh);
  const count = rows.filter((row) => row.id && !document.getElementById(row.id)).length;
  const mayBeMore = count === rows.length && fresh.querySelector(".pager") !== null;
  held.textContent = texts.get(mayBeMore ? "records.new.many" : "records.new", count);
  held.hidden = count === 0;
}

/**
 * complete expands the placeholder rows of a response, each of which stands for rows that the page already shows. Each
 * such row gets an element with data-keep, which the refresh leaves unchanged. complete returns false if the page lacks
 * one of these rows.
 */
function complete(fresh: HTMLElement[]): boolean {
  const empty = fresh.filter((row) => !row.id);
  if (empty.length === 0) fullAt = performance.now();
  const markOf = (id: string): HTMLElement => {
    const mark = Object.assign(document.createElement("tr"), { id });
    mark.dataset["keep"] = "";
    return mark;
  };
  return empty.every((row) => {
    const ids = knownIn(row);
    row.replaceWith(...ids.map(markOf));
    return ids.every((id) => document.getElementById(id));
  });
}

/** insertNew puts the new rows of a response in their places. Otherwise the refresh would move each row below them. */
function insertNew(fresh: HTMLElement[]): void {
  for (const row of fresh.reverse()) {
    if (!document.getElementById(row.id)) document.getElementById(row.nextElementSibling?.id ?? "")?.before(row.cloneNode(true));
  }
}

table.addEventListener("hadir:fresh", (event) => {
  const fresh = (event as CustomEvent<HTMLElement>).detail;
  table.dataset["pace"] = isHeld() ? String(pausedPace) : pace;
  isBehind = isHeld();
  if (isBehind) {
    announce(fresh);
    return event.preventDefault();
  }

  held.hidden = true;
  if (complete(rowsOf(fresh))) return insertNew(rowsOf(fresh));
  event.preventDefault();
  refreshAll();
});

table.addEventListener("hadir:shown", () => {
  if (performance.now() - fullAt < fullInterval) askForNewRows();
  else delete table.dataset["since"];
});

/** release shows the rows that were held back, if nothing holds them any longer. */
function release(): void {
  if (!isBehind || isHeld()) return;
  isBehind = false;
  held.hidden = true;
  refreshAll();
}

pause.addEventListener("click", () => {
  pause.setAttribute("aria-pressed", String(!isPaused()));
  release();
});
held.addEventListener("click", () => {
  pause.setAttribute("aria-pressed", "false");
  pause.focus(); // The pressed button disappears, and the header is above the first row.
  scrollTo(0, 0);
  release();
});
addEventListener("scroll", release, { passive: true });
table.addEventListener("focusout", () => setTimeout(release));

pause.hidden = false;
askForNewRows();
