// The search for a pupil on the front desk's page, which runs while the user types. The results belong to the part of
// the page that poll.ts refreshes. A search changes that part's URL and refreshes it, and poll drops any response to an
// older URL.

const minLetters = 2;
const pause = 120; // after a key, before the request
const patience = 1500; // after which the page reports that the response is missing, and asks again

/** queryOf returns the text to search for, or "" while it is too short. */
function queryOf(typed: string, min = minLetters): string {
  const text = typed.trim();
  return [...text].length < min ? "" : text;
}

/** seek searches for the text in field. It shows failure while a response is overdue. */
export function seek(field: HTMLInputElement, part: HTMLElement, failure: HTMLElement): void {
  const shown = (): string => part.querySelector<HTMLElement>("#found")?.dataset["query"] ?? "";
  let wanted = shown();
  let timer = 0;

  const show = (isOverdue: boolean): void => {
    const waits = shown() !== wanted;
    if (!waits) clearTimeout(timer);
    part.classList.toggle("seeking", waits);
    part.classList.toggle("unanswered", waits && isOverdue);
    failure.hidden = !(waits && isOverdue);
  };

  const ask = (isOverdue: boolean): void => {
    timer = setTimeout(() => ask(true), patience);
    document.dispatchEvent(new CustomEvent("hadir:changed", { detail: 0 }));
    show(isOverdue);
  };

  const want = (query: string): void => {
    wanted = query;
    part.dataset["poll"] = query ? `/desk/board?${new URLSearchParams({ q: query })}` : "/desk/board";
    if (!query) part.querySelector("#found")?.remove();
    clearTimeout(timer);
    timer = setTimeout(() => ask(false), pause);
    show(false);
  };

  field.autocomplete = "off";
  field.form?.querySelector("button")?.toggleAttribute("hidden", true);
  field.addEventListener("input", () => want(queryOf(field.value)));
  field.form?.addEventListener("submit", (event) => {
    event.preventDefault();
    want(queryOf(field.value, 1));
  });
  part.addEventListener("hadir:shown", () => show(!failure.hidden));
  if (field.value.trim() !== wanted) want(queryOf(field.value)); // The user has typed while the script was loading.
}
