// Protects the input of every form that the browser submits itself. Such a form is held back until a server has confirmed
// the session, so it stays on the page, with its files and passwords, if the session has ended or the server is unreachable.
import { offerServers } from "./lib/ask";
import { markSent, unmarkSent } from "./lib/once";
import { ensureSession, guardTexts, openDialog } from "./lib/session";

// A check-in has no input, must not wait, and is handled by the service worker without a connection.
const guarded = 'main form[method="post"]:not([action^="/check-in"])';
const typedFields = "textarea, select, input:not([type=hidden]):not([type=checkbox])";

const edited = new WeakSet<Element>();
// held contains the forms whose session is being checked.
const held = new WeakSet<HTMLFormElement>();
// released is the form that has passed the check, and is being submitted right now.
let released: HTMLFormElement | undefined;
let hasAsked = false; // the sign-in dialog was offered because a refresh found the session ended

/** hold stops the submission of a guarded form, and checks the session first. */
function hold(event: SubmitEvent): void {
  const form = event.target as HTMLFormElement;
  if (event.defaultPrevented || form === released || !form.matches(guarded)) return;
  if (!event.submitter) return; // Old browsers do not report the button, whose action may differ from the form's.

  event.preventDefault();
  if (!held.has(form)) void checkAndSubmit(form, event.submitter);
}

async function checkAndSubmit(form: HTMLFormElement, button: HTMLElement): Promise<void> {
  document.querySelector("#form-offline")?.remove();
  held.add(form);
  markSent(form);
  const session = await ensureSession();
  held.delete(form);
  unmarkSent(form);

  if (session === "ended") return;
  if (session === "offline") return showOffline(form);
  released = form;
  button.click();
  released = undefined;
}

function showOffline(form: HTMLFormElement): void {
  const notice = Object.assign(document.createElement("p"), { id: "form-offline", className: "alert grave" });
  notice.setAttribute("role", "alert");
  notice.textContent = guardTexts().get("guard.offline");
  notice.addEventListener("click", () => notice.remove());
  (form.closest("dialog") ?? document.body).append(notice);
  offerServers(true);
}

/**
 * confirmLink asks before a link inside a form discards the form's input. It skips roll calls, which the phone stores.
 */
function confirmLink(event: MouseEvent): void {
  const link = (event.target as Element).closest('a[href^="/"]:not([target]):not([download])');
  const form = link?.closest(`${guarded}:not(.roll)`);
  if (!form || !edited.has(form) || event.defaultPrevented || event.ctrlKey || event.metaKey || event.shiftKey) return;
  if (!confirm(guardTexts().get("guard.leave"))) event.preventDefault();
}

/** keepPage stops a live page with unsaved input from leaving for the sign-in page, and offers the dialog instead. */
function keepPage(event: Event): void {
  const forms = [...document.querySelectorAll<HTMLFormElement>(guarded)];
  if (openDialog() || forms.some((form) => held.has(form))) return event.preventDefault();
  if (!forms.some((form) => edited.has(form))) return;

  event.preventDefault();
  if (hasAsked) return;
  hasAsked = true;
  void ensureSession(false).then((session) => (hasAsked = session === "ended"));
}

// In the response to a form, the server has filled in the user's input again.
if (document.body.dataset["formPage"]) {
  document.querySelectorAll(guarded).forEach((form) => form.querySelector(typedFields) && edited.add(form));
}
document.addEventListener("input", ({ target }) => {
  const { form } = target as HTMLInputElement;
  if (form) edited.add(form);
});

// These listeners run after those of other modules, and skip the events that were handled there.
document.addEventListener("submit", hold);
addEventListener("click", confirmLink);
document.addEventListener("hadir:session-ended", keepPage);
