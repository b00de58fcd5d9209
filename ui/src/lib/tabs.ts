// Signing out clears the browser's other tabs. The message goes through localStorage, so a tab that was frozen at that
// moment finds it when it wakes up.
import { recall, remember } from "./storage";

/** Account is a kind of sign-in. A teacher who is also a parent has both, and ends them separately. */
export type Account = "user" | "guardian";

const lastSignOut = (account: Account): number | undefined => recall<{ time: number }>(`signed-out-${account}`).time;

/** announceSignOut notifies the other tabs. */
export function announceSignOut(account: Account): void {
  remember(`signed-out-${account}`, { time: Date.now() });
}

/** clearOnSignOut empties this page after a sign-out in another tab, which needs no connection, and then opens a path. */
export function clearOnSignOut(account: Account, path: string): void {
  let known = lastSignOut(account);
  const check = (): void => {
    if (lastSignOut(account) === known) return;
    known = lastSignOut(account);
    document.title = "";
    document.body.textContent = "";
    location.replace(path);
  };
  addEventListener("storage", check);
  addEventListener("pageshow", check);
  document.addEventListener("visibilitychange", () => document.hidden || check());
}

const cookieLeft = "cookie-left";

/** noteCookieLeft records that another server has signed the user out, so that this origin still has the cookie. */
export const noteCookieLeft = (): unknown => remember(cookieLeft, { isSet: true });

/**
 * dropLeftCookie completes such a sign-out. A server that is cut off has not learned of it, and would show the page to
 * the next person. The sign-in form shows that no cookie is valid any longer.
 */
export function dropLeftCookie(): void {
  if (!recall<{ isSet: boolean }>(cookieLeft).isSet) return;
  const finish = (): unknown => remember(cookieLeft, {});
  if (!document.body.dataset["viewer"]) return void (document.querySelector("#login") && finish());

  document.body.hidden = true;
  const signOut = async (): Promise<void> => {
    const response = await fetch("/sign-out", { method: "POST", body: new URLSearchParams() }).catch(() => undefined);
    if (!response?.redirected) return void setTimeout(signOut, 2000);
    finish();
    location.replace("/");
  };
  void signOut();
}
