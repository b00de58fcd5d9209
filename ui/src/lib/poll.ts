// Refreshes parts of a page: the content of each element with data-poll is fetched from
// that URL, where the server renders it. Only elements that differ are changed.
import morphdom from "morphdom";

const maxFactor = 4; // of the interval, after failures
const sortInterval = 10_000; // between two changes of the order of a list with data-steady

/** poll refreshes a part from now on, except while its data-poll is empty. */
export function poll(part: HTMLElement): void {
  const every = Number(part.dataset["every"]);
  let failed = 0;
  let timer = 0;
  let shownAt = 0; // when the present content was requested
  let sortedAt = performance.now();

  const show = (html: string): void => {
    const start = performance.now();
    const fresh = new DOMParser().parseFromString(html, "text/html").body;
    const list = part.querySelector("[data-steady]");
    if (list && (start - sortedAt < sortInterval || list.matches(":hover, :has(:focus-visible)"))) keepOrder(list, fresh);
    else sortedAt = start;
    morphdom(part, fresh, { childrenOnly: true, onBeforeElUpdated: prepare });
    part.dispatchEvent(new Event("hadir:shown"));
  };

  const load = async (url: string, index?: number): Promise<void> => {
    const requestedAt = performance.now();
    const response = await fetch(index ? `${url}?min_index=${index}` : url, { headers: { Accept: "text/html" }, signal: AbortSignal.timeout(3000) });
    if (response.status === 401) return location.assign(part.dataset["signIn"] ?? "/");
    if (!response.ok) throw new Error(String(response.status));
    const html = await response.text();
    if (requestedAt < shownAt || url !== part.dataset["poll"] || inUse(part)) return;
    shownAt = requestedAt;
    show(html);
  };

  const refresh = async (index?: number): Promise<void> => {
    clearTimeout(timer);
    const url = part.dataset["poll"];
    if (url && !document.hidden) {
      failed = await load(url, index).then(() => 0, () => failed + 1);
      // After a single failure another node may respond, so only the second one is shown.
      part.classList.toggle("lost", failed > (part.hasChildNodes() ? 1 : 0));
    }
    clearTimeout(timer); // of a refresh that ended meanwhile
    timer = setTimeout(refresh, delay(every, failed, Math.random()));
  };

  timer = setTimeout(refresh, part.hasChildNodes() ? every : 0); // an empty part is filled at once
  // Other scripts send this event when there is new data, with its index if they know it.
  document.addEventListener("hadir:refresh", (event) => void refresh((event as CustomEvent<number | undefined>).detail));
  document.addEventListener("visibilitychange", () => void refresh());
}

/** prepare keeps what the user has unfolded, and reports whether an element has changed. */
function prepare(shown: HTMLElement, fresh: HTMLElement): boolean {
  if (shown instanceof HTMLDetailsElement) fresh.toggleAttribute("open", shown.open);
  return !shown.isEqualNode(fresh);
}

/** keepOrder sorts the items in fresh like those of a list on the page. New items come last. */
function keepOrder(list: Element, fresh: Element): void {
  const items = [...list.children].flatMap(({ id }) => fresh.ownerDocument.getElementById(id) ?? []);
  fresh.querySelector("[data-steady]")?.prepend(...items);
}

/** inUse reports whether the user works in a form of the part, so that it must not change now. */
export function inUse(part: HTMLElement, page: Document = document): boolean {
  const form = page.activeElement?.closest("form") ?? null;
  return part.contains(form) || part.querySelector("input[type=checkbox]:checked, form[data-sent]") !== null;
}

/** delay returns the wait before the next refresh, with jitter, so that pages do not send at the same moment. */
export function delay(every: number, failed: number, random: number): number {
  return every * Math.min(failed + 1, maxFactor) * (0.75 + random / 2);
}
