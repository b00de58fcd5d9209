// The script of the pages with a roll or a lesson, and of those that list the ones that are not sent.
import { refreshClasses } from "./lib/classes";
import { recall, remember } from "./lib/profile";
import { start } from "./lib/rollform";

const user = document.querySelector<HTMLElement>("#unsent")?.dataset["user"] ?? "";
const time = document.querySelector<HTMLElement>(".printed time")?.dataset ?? {};
const ahead = Number(time["now"] ?? Date.now()) - Date.now();

start({ user, ahead });
refreshClasses().catch((error: unknown) => console.warn("cannot keep the classes on this phone", error));

// Without a signal, the button "I'm here" opens the shell of the check-in page, which needs to know the user.
if (document.querySelector('form[action="/check-in"]')) {
  if (recall()?.user !== Number(user)) remember({ user: Number(user), offset: Number(time["offset"]), ahead });
  void navigator.serviceWorker?.register("/sw.js").catch(() => undefined);
}
