// Refreshes parts of a page: the content of each element with data-poll is fetched from
// that URL, where the server renders it. Only elements that differ are changed.
//
// A part gets the event hadir:fresh before a response is shown, and hadir:shown afterwards. The pulse is the part that
// shows the state of the servers on every page.
import morphdom from "morphdom";
import { ask } from "./ask";
import { isFromNode } from "./node";
import { abortAfter, growing } from "./timeout";

const timeout = 3000; // of the first attempt
const maxFactor = 4; // of the interval, after failures
const quickRetries = 2; // of a failed request, which another node may answer
const quickRetryWait = 300;
const holdTime = 30_000; // for which a node that is behind cannot replace newer content
const sortInterval = 10_000; // between two changes of the order of a list with data-steady

/** poll refreshes a part from now on, except while its data-poll is empty. Content with data-final empties it. */
export function poll(part: HTMLElement): void {
  const every = Number(part.dataset["every"]);
  let failed = 0;
  let timer = 0;
  let shownAt = 0; // when the present content was requested
  let loading = ""; // URL of the request in flight
  let wanted = 0; // raft index that the next response must include
  let outdated = false; // there was new data during that request
  let sortedAt = performance.now();
  let dueAt = dueOf(part); // when the content changes without an event

  /**
   * show merges a response into the part. A list with data-steady keeps its order while the user may be pointing at it.
   */
  const show = (fresh: HTMLElement, index: number): void => {
    const start = performance.now();
    const lists = [...part.querySelectorAll("[data-steady]")];
    const held = part.dataset["held"]; // set by a script that decides when the order may change
    const steady = held ? held === "true" : start - sortedAt < sortInterval || lists.some(isPointedAt);
    if (steady) lists.forEach((list) => keepOrder(list, fresh, held === "true"));
    else sortedAt = start;
    morphdom(part, fresh, { childrenOnly: true, onBeforeElUpdated: prepare, onBeforeElChildrenUpdated: (shown) => !shown.hasAttribute("data-cells") });
    part.querySelectorAll<HTMLElement>("[data-cells]").forEach(unpack);
    dueAt = dueOf(part);
    if (part.querySelector("[data-final]")) part.dataset["poll"] = "";
    part.dispatchEvent(new CustomEvent("hadir:shown", { detail: index }));
  };

  /** load fetches the part's content, and shows it. With an index, the content must include that Raft index. */
  const load = async (url: string, index?: number): Promise<void> => {
    const requestedAt = performance.now();
    // A request for a known change adds data-since, with which a script can ask for less than the whole content.
    const query = [`min_index=${index}`, part.dataset["since"]].filter(Boolean).join("&");
    const address = index ? `${url}${url.includes("?") ? "&" : "?"}${query}` : url;
    const isFromDemo = url.startsWith("/demo/"); // No node serves it.
    const request = { headers: { Accept: "text/html" }, signal: abortAfter(growing(timeout, failed)) };
    const response = await (isFromDemo ? fetch(address, request) : ask(address, request));
    if (!isFromNode(response) && !isFromDemo) throw new Error("a proxy has responded");
    if (response.status === 401) return leaveToSignIn(part);
    const refused = response.status === 403; // the user has lost the permission, and the response says so
    if (!response.ok && !refused) throw new Error(String(response.status));
    const html = await response.text();
    // Drop the response if a later request has overtaken it, the part has another URL, or the user is filling in a
    // form.
    if (requestedAt < shownAt || url !== part.dataset["poll"] || (!refused && inUse(part))) return;
    const page = new DOMParser().parseFromString(html, "text/html");
    const fresh = page.querySelector("main") ?? page.body;
    if (!refused && isOlder(fresh, part) && requestedAt - shownAt < holdTime) return;
    // The script of a page may change the content before it is shown, or hold it back.
    if (!refused && !part.dispatchEvent(new CustomEvent("hadir:fresh", { detail: fresh, cancelable: true }))) return;
    shownAt = requestedAt;
    show(fresh, Number(response.headers.get("X-Hadir-Index")));
  };

  /** refresh loads the part unless the page is hidden, and schedules the next refresh. */
  const refresh = async (index?: number): Promise<void> => {
    clearTimeout(timer);
    const url = part.dataset["poll"];
    let retries = false;
    if (url && !document.hidden) {
      // Requests must not pile up on a slow node. One with an index is the user's own change, and does not wait.
      outdated = loading === url && !index;
      if (outdated) return;
      loading = url;
      const minIndex = Math.max(index ?? 0, wanted);
      wanted = 0;
      const startedAt = performance.now();
      failed = await load(url, minIndex).then(() => 0, () => failed + 1);
      loading = "";
      retries = failed > 0 && failed <= quickRetries;
      if (retries) wanted = Math.max(wanted, minIndex);
      // After a single failure another node may respond, so it is shown only if it took long.
      const mayWait = part.hasChildNodes() && performance.now() - startedAt < timeout / 2;
      part.classList.toggle("lost", failed > (mayWait ? 1 : 0));
    }
    clearTimeout(timer); // of a refresh that ended meanwhile
    const wait = retries ? quickRetryWait : until(delay(every, failed, Math.random()));
    timer = setTimeout(refresh, outdated ? 0 : wait);
    outdated = false;
  };

  /** until shortens a wait that would pass dueAt. */
  const until = (wait: number): number => (dueAt > performance.now() ? Math.min(wait, dueAt - performance.now() + 1) : wait);

  timer = setTimeout(refresh, until(every));
  // Other scripts send this event when there is new data, with its index if they know it.
  document.addEventListener("hadir:refresh", (event) => void refresh((event as CustomEvent<number | undefined>).detail));
  // This event announces a change by another user. It is sent to the document for all parts, or to a single part. The
  // pulse ignores it, because the state of the servers has not changed.
  const changed = (event: Event): void => {
    wanted = Math.max(wanted, (event as CustomEvent<number>).detail);
    void refresh();
  };
  if (!part.matches(".pulse")) [document, part].forEach((target) => target.addEventListener("hadir:changed", changed));
  for (const type of ["visibilitychange", "hadir:moved"]) document.addEventListener(type, () => void refresh());
}

/** leaveToSignIn opens the sign-in page. It throws if a listener keeps the page open, so the part counts as outdated. */
function leaveToSignIn(part: HTMLElement): void {
  if (!document.dispatchEvent(new Event("hadir:session-ended", { cancelable: true }))) throw new Error("the session has ended");
  location.assign(part.dataset["signIn"] ?? `/?next=${encodeURIComponent(location.pathname + location.search)}`);
}

/** isPointedAt reports whether the mouse or the focus of the keyboard is in an element. */
function isPointedAt(element: Element): boolean {
  const focus = CSS.supports("selector(:focus-visible)") ? ":focus-visible" : ":focus";
  return element.matches(":hover") || element.querySelector(focus) !== null;
}

/**
 * positionOf returns the epoch and the last event that the content of a part includes; "" and 0 if it names none. Each
 * restore from a backup begins a new epoch.
 */
function positionOf(part: HTMLElement): { epoch: string; seq: number } {
  const { epoch = "", seq = "0" } = part.querySelector<HTMLElement>("[data-seq]")?.dataset ?? {};
  return { epoch, seq: Number(seq) };
}

/** isOlder reports whether some content is from before other content. After a restore, a lower seq is not older. */
export function isOlder(fresh: HTMLElement, shown: HTMLElement): boolean {
  const [a, b] = [positionOf(fresh), positionOf(shown)];
  return a.epoch === b.epoch && a.seq < b.seq;
}

/** dueOf returns the time at which the content of a part is due for a refresh, or NaN if it names none. */
function dueOf(part: HTMLElement): number {
  return performance.now() + Number(part.querySelector<HTMLElement>("[data-due]")?.dataset["due"]);
}

/**
 * prepare reports whether morphdom must update an element. It skips one with data-keep, and keeps open details open.
 */
function prepare(shown: HTMLElement, fresh: HTMLElement): boolean {
  if (fresh.hasAttribute("data-keep")) return false;
  if (shown instanceof HTMLDetailsElement) fresh.toggleAttribute("open", shown.open);
  return !shown.isEqualNode(fresh);
}

const unpacked = new WeakMap<Element, string>();

/**
 * unpack gives an element one cell for each word of its data-cells. A word is an attendance code, and becomes the
 * cell's class. The server sends words because they are shorter than the cells' HTML.
 */
function unpack(cells: HTMLElement): void {
  const packed = cells.dataset["cells"] ?? "";
  if (unpacked.get(cells) === packed) return;
  unpacked.set(cells, packed);
  const codes = packed.match(/\w+/g) ?? [];
  while (cells.childElementCount > codes.length) cells.lastElementChild?.remove();
  codes.forEach((code, i) => {
    const cell = cells.children[i] ?? cells.appendChild(document.createElement("i"));
    if (cell.className !== code) cell.className = code;
  });
}

/**
 * keepOrder sorts the items in fresh into the order of a list on the page. New items come last. If pad is true, an item
 * that fresh lacks is replaced by an inert copy, so that the items below it do not move.
 */
function keepOrder(list: Element, fresh: Element, pad: boolean): void {
  const copy = (item: Element): HTMLElement => Object.assign(item.cloneNode(true) as HTMLElement, { inert: true });
  const items = [...list.children].flatMap((item) => fresh.ownerDocument.getElementById(item.id) ?? (pad ? copy(item) : []));
  fresh.ownerDocument.getElementById(list.id)?.prepend(...items);
}

/** inUse reports whether the user works in a form of the part, so that it must not change now. */
export function inUse(part: HTMLElement, page: Document = document): boolean {
  const form = page.activeElement?.closest("form:not([data-send])") ?? null;
  return part.contains(form) || part.querySelector("input[type=checkbox]:checked, form[data-sent]") !== null;
}

/** delay returns the wait before the next refresh, with jitter, so that pages do not send at the same moment. */
export function delay(every: number, failed: number, random: number): number {
  return every * Math.min(failed + 1, maxFactor) * (0.75 + random / 2);
}
