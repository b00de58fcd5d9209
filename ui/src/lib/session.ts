// Lets the user of an open page sign in again, in a dialog, so that the page keeps its input. Several bundles contain
// this module, so they share their state through the document.
import { isSignedOut, pageOf, reasonIn } from "./deliver";
import { encode, read } from "./fields";
import { isFromNode } from "./node";
import { Texts } from "./texts";
import { abortAfter } from "./timeout";

/**
 * Session is the result of a check. It is "renewed" if the user has just signed in again, and "ended" if they have
 * closed the dialog instead. It is "unknown" if the check was too slow or was refused.
 */
export type Session = "valid" | "renewed" | "ended" | "offline" | "unknown";

const checkTimeout = 8000; // This is longer than the load balancer waits for a node that hangs.
const signInTimeout = 20_000;

export const guardTexts = (): Texts => new Texts(document.body.dataset["guard"] ?? "{}");

export const openDialog = (): HTMLDialogElement | null => document.querySelector("#sign-in-again");

/**
 * ensureSession checks that the page's user is signed in, and otherwise waits for the sign-in dialog. If saves is true,
 * the dialog's button says that a form is saved afterwards.
 */
export async function ensureSession(saves = true): Promise<Session> {
  const user = document.body.dataset["viewer"];
  if (!user) return "unknown"; // The service worker's pages have no user.

  const signal = abortAfter(checkTimeout);
  const response = await fetch(`/sign-in/again?user_id=${user}&saves=${saves}`, { signal }).catch(() => undefined);
  if (!response) return signal.aborted ? "unknown" : "offline";
  if (!isFromNode(response)) return response.status >= 500 ? "offline" : "unknown";
  if (response.status === 204) return "valid";

  const received = (await pageOf(response)).querySelector<HTMLDialogElement>("#sign-in-again");
  if (!received) return "unknown";
  const dialog = openDialog() ?? show(received);
  return new Promise((done) => dialog.addEventListener("hadir:closed", (event) => done((event as CustomEvent<Session>).detail)));
}

/** withSession submits a form through a function. If the session has ended, it retries after the user has signed in. */
export async function withSession(submit: () => Promise<Response>): Promise<Response> {
  const response = await submit();
  return isSignedOut(response) && (await ensureSession()) === "renewed" ? submit() : response;
}

function show(dialog: HTMLDialogElement): HTMLDialogElement {
  const form = dialog.querySelector("form") as HTMLFormElement;
  const failure = dialog.querySelector("[role=alert]") as HTMLElement;
  const close = (session: Session): void => {
    dialog.close?.(); // This returns the focus to the page's form.
    dialog.remove();
    dialog.dispatchEvent(new CustomEvent("hadir:closed", { detail: session }));
  };

  dialog.addEventListener("close", () => dialog.isConnected && close("ended"));
  dialog.querySelector("[type=button]")?.addEventListener("click", () => close("ended"));
  form.addEventListener("submit", (event) => {
    event.preventDefault();
    if (form.hasAttribute("aria-busy")) return;
    form.setAttribute("aria-busy", "true");
    failure.hidden = true;
    void signIn(form).then((refusal) => {
      if (refusal === undefined) return close("renewed");
      form.removeAttribute("aria-busy");
      Object.assign(failure, { textContent: refusal, hidden: false });
    });
  });

  (form.querySelector("[name=login]") as HTMLInputElement).value = document.body.dataset["userName"] ?? "";
  document.body.append(dialog);
  if (dialog.showModal) dialog.showModal();
  else dialog.setAttribute("open", "");
  return dialog;
}

/** signIn submits the dialog's form. It returns the reason for a failure, or undefined on success. */
async function signIn(form: HTMLFormElement): Promise<string | undefined> {
  const request = { method: "POST", body: encode(read(form)), signal: abortAfter(signInTimeout) };
  const response = await fetch("/sign-in", request).catch(() => undefined);
  if (!response || !isFromNode(response) || response.redirected) return guardTexts().get("guard.offline");
  return response.status === 204 ? undefined : reasonIn(await pageOf(response));
}
