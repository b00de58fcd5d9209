// The behaviour that all pages share. Most pages load it as a part of more.ts.
//
// Two terms appear throughout these scripts. A part is an element with data-poll, whose content is refreshed from the
// server; see lib/poll.ts. The pulse is the part that shows the state of the servers on every page.
import { lacksServer } from "./lib/ask";
import { loadFormsIfAny } from "./lib/formloader";
import { submitOnce } from "./lib/once";
import { poll } from "./lib/poll";
import { recall } from "./lib/profile";
import { clearOnSignOut } from "./lib/tabs";
import { throttled } from "./lib/throttle";
import { showTodayOnNewDay, watchInput } from "./lib/today";
import { asViewer } from "./lib/viewer";

document.querySelectorAll<HTMLElement>("[data-poll]").forEach(poll);
if (document.body.dataset["viewer"]) clearOnSignOut("user", "/");
loadFormsIfAny();

// A staff member's home page, which is the first link of the navigation, lacks the check-in script. It redirects to the
// check-in page if the user has scanned the QR code at the gate, or if this phone has an unsent check-in.
if (document.querySelector(".rail .brand + a")?.getAttribute("href") === location.pathname && !document.querySelector(".checkin")) {
  const handOver = (): void => {
    if (location.hash.startsWith("#gate=") || recall()?.unsent) location.replace(`/check-in${location.hash}`);
  };
  addEventListener("hashchange", handOver);
  handOver();
}

const hasInput = watchInput();
showTodayOnNewDay(hasInput);

export const refreshSoon = throttled("hadir:refresh", 500);

// When the warning about missing check-ins ends, the attendance codes on the page are outdated. A page that cannot
// refresh its parts is reloaded, unless the user has begun to fill in a form.
const pulse = document.querySelector<HTMLElement>(".pulse");
if (pulse) {
  const warns = (): boolean => pulse.querySelector(".incomplete") !== null;
  let warned = warns();
  pulse.addEventListener("hadir:shown", () => {
    const ended = warned && !warns();
    warned = warns();
    if (!ended) return;
    if (pulse.hasAttribute("data-reload") && !hasInput()) location.reload();
    else refreshSoon();
  });
}

// A page that stays open for hours is reloaded after a server was added, once its user has left it alone.
const idleTime = 10_000;
let usedAt = 0;
for (const type of ["keydown", "pointerdown", "scroll"]) addEventListener(type, () => (usedAt = performance.now()), true);
pulse?.addEventListener("hadir:shown", () => {
  const isBusy = hasInput() || performance.now() - usedAt < idleTime || document.querySelector("dialog[open], [data-no-reload]");
  if (lacksServer() && !isBusy && document.querySelector(".checkin, [data-live]")) location.reload();
});

// A form with data-once is sent only once, however often its button is pressed.
document.querySelectorAll<HTMLFormElement>("form[data-once]").forEach((form) => {
  if (form.closest("[x-data]")) return; // a component sends it
  form.addEventListener("submit", submitOnce);
});

// Another user may have signed in since this page was loaded. So each form names the user for whom the page was made
// (the viewer), and the server refuses it in another user's session. This listener runs last, just before the
// submission.
addEventListener("submit", ({ target, submitter, defaultPrevented }) => {
  const form = target as HTMLFormElement;
  if (defaultPrevented || !form.matches('[data-viewer] [method="post"]')) return;
  const [element, name] = submitter?.hasAttribute("formaction") ? [submitter, "formaction"] : [form, "action"];
  element.setAttribute(name, asViewer(element.getAttribute(name) ?? ""));
});

// The response to a form takes the URL of the form's page, so that Back and Reload do not offer to submit it again.
const { formPage } = document.body.dataset;
if (formPage) history.replaceState(null, "", formPage + location.hash);

// A page from the back-forward cache has idempotency keys that were used already.
addEventListener("pageshow", (event) => {
  if (event.persisted) location.reload();
});

// The first invalid field comes into view with its reason, wherever its form is on the page.
const wrong = document.querySelector<HTMLElement>('.wrong[id^="wrong-"]');
const invalid = wrong && document.querySelector<HTMLElement>('[aria-invalid="true"]');
document.querySelectorAll("details").forEach((details) => (details.open ||= details.contains(wrong)));
(invalid ?? document.querySelector<HTMLElement>("[data-focus]"))?.focus();
wrong?.scrollIntoView({ block: "center" });
