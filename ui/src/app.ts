// The script of every page.
import { clockOf } from "./lib/clock";
import { poll } from "./lib/poll";
import { forget } from "./lib/profile";
import { sheet } from "./lib/sheet";
import { follow } from "./lib/stream";

document.querySelectorAll<HTMLElement>("[data-poll]").forEach(poll);
document.querySelectorAll<HTMLDialogElement>("dialog.sheet").forEach(sheet);

document.addEventListener("click", (event) => {
  if ((event.target as Element).closest("[data-print]")) print();
});

const printedAt = document.querySelector<HTMLElement>(".printed time");
if (printedAt) {
  const clock = clockOf(printedAt);
  const ahead = clock.now(performance.now()) - Date.now(); // the monotonic clock stops while a laptop sleeps
  addEventListener("beforeprint", () => (printedAt.textContent = clock.short(Date.now() + ahead)));
}

/** refreshSoon makes the parts of the page refresh, at most twice a second. */
let timer = 0;
const refreshSoon = (): void => {
  timer ||= setTimeout(() => {
    timer = 0;
    document.dispatchEvent(new CustomEvent("hadir:refresh"));
  }, 500);
};

// A page with data-live refreshes its parts after each event of attendance.
const live = document.querySelector<HTMLElement>("[data-live]");
if (live) {
  const position = { epoch: live.dataset["epoch"] ?? "", seq: Number(live.dataset["seq"]) };
  follow(["attendance"], position, { event: refreshSoon, reset: refreshSoon });
}

// A page with data-topic refreshes its parts after each frame of that topic.
const topic = document.querySelector<HTMLElement>("[data-topic]")?.dataset["topic"];
if (topic) {
  follow([topic], undefined, { other: (frame) => frame.t === topic && refreshSoon() });
}

// A form with data-once is sent only once, however often its button is pressed.
document.querySelectorAll<HTMLFormElement>("form[data-once]").forEach((form) => {
  if (form.closest("[x-data]")) return; // a component sends it
  let sent = false;
  form.addEventListener("submit", (event) => {
    if (sent) event.preventDefault();
    sent = true;
    form.dataset["sent"] = "true";
    form.querySelectorAll("button").forEach((button) => button.setAttribute("aria-busy", "true"));
  });
});

// Signing out removes the profile from this phone. Waiting check-ins stay, under their owner.
document.addEventListener("submit", (event) => {
  if (event.submitter?.closest('[action="/sign-out"], [formaction^="/sign-out"]')) forget();
});

// A page from the back-forward cache has idempotency keys that were used already.
addEventListener("pageshow", (event) => {
  if (event.persisted) location.reload();
});

document.querySelector<HTMLElement>("[data-focus]")?.focus();
