// The sign-in page. The classes leave the phone with the session, also if another device has ended that. The forms stay,
// and the page says that they wait, without naming them.
import { forgetClasses } from "./lib/classes";
import { expireConfirmed } from "./lib/confirmedforms";
import { onlyOnThisPhone, recoverForms } from "./lib/keptforms";
import { currentServer } from "./lib/school";

function showWaiting(): void {
  (document.querySelector("#form-waits") as HTMLElement).hidden = onlyOnThisPhone(currentServer()).length === 0;
}

forgetClasses();
showWaiting();
void recoverForms(currentServer()).then(() => {
  expireConfirmed(currentServer().epoch);
  showWaiting();
});
document.querySelector(".pulse")?.addEventListener("hadir:shown", showWaiting);
