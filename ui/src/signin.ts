// The sign-in page. The session has ended, perhaps from another device, so the stored classes are removed from this
// phone. Unsent forms stay. The page says that some are waiting, without naming them.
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
