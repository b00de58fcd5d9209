// The sign-in page. The classes leave the phone with the session, also if another device has ended that. The forms stay,
// and the page says that they wait, without naming them.
import { forgetClasses } from "./lib/classes";
import { expireConfirmed } from "./lib/confirmedforms";
import { currentEpoch } from "./lib/sender";
import { onlyOnThisPhone } from "./lib/unsent";

function showWaiting(): void {
  (document.querySelector("#form-waits") as HTMLElement).hidden = onlyOnThisPhone(currentEpoch()).length === 0;
}

forgetClasses();
expireConfirmed(currentEpoch());
showWaiting();
document.querySelector(".pulse")?.addEventListener("hadir:shown", showWaiting);
