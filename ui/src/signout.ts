// The buttons that sign out. Once a server has confirmed the sign-out, this phone deletes what it has stored for
// working offline: the user's id, token, classes and roll calls. If a roll call exists only on this phone, the user is asked
// first. Unsent check-ins stay, and are sent when their user signs in again.
import { ask } from "./lib/ask";
import { forgetClasses } from "./lib/classes";
import { storeDirectory } from "./lib/directory";
import { forgetForms, onlyOnThisPhone, recoverForms } from "./lib/keptforms";
import { isFromNode } from "./lib/node";
import { forget } from "./lib/profile";
import { currentServer } from "./lib/school";
import { announceSignOut, noteCookieLeft } from "./lib/tabs";
import { abortAfter } from "./lib/timeout";

const timeout = 15_000;

const failure = document.querySelector("#still-signed-in") as HTMLElement;
const { user = "", question } = failure.dataset;
const recovered = recoverForms(currentServer());

async function signOut(url: string): Promise<void> {
  const response = await ask(url, { method: "POST", body: new URLSearchParams(), signal: abortAfter(timeout) });
  // Another server than the page's own confirms with 204.
  if (!isFromNode(response) || !(response.redirected || response.status === 204)) throw new Error(`status ${response.status}`);

  if (!response.redirected) noteCookieLeft();
  forgetClasses();
  forget();
  await storeDirectory("user", {});
  await forgetForms({ ...currentServer(), user });
  announceSignOut("user");
  location.replace("/");
}

async function confirmAndSignOut(button: HTMLButtonElement): Promise<void> {
  await recovered;
  const titles = onlyOnThisPhone(currentServer()).flatMap((form) => (form.user === user ? form.title : []));
  if (titles.length > 0 && !confirm([question, ...new Set(titles)].join("\n"))) return;

  failure.hidden = true;
  button.setAttribute("aria-busy", "true");
  await signOut(button.getAttribute("formaction") ?? button.form?.getAttribute("action") ?? "");
}

for (const button of document.querySelectorAll<HTMLButtonElement>("[data-sign-out]")) {
  button.addEventListener("click", (event) => {
    event.preventDefault();
    confirmAndSignOut(button).catch((error: unknown) => {
      console.warn("cannot sign out", error);
      button.removeAttribute("aria-busy");
      failure.hidden = false;
      failure.scrollIntoView({ block: "center" });
    });
  });
}
