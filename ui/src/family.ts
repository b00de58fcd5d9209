// The only JavaScript of the guardians' pages.
import { announceSignOut, clearOnSignOut } from "./lib/tabs";
import { showTodayOnNewDay, watchInput } from "./lib/today";

showTodayOnNewDay(watchInput());

// A sign-out removes the children from the other tabs.
if (document.querySelector("[data-signed-out]")) announceSignOut("guardian");
else clearOnSignOut("guardian", "/family");

function showOfflineHints(): void {
  for (const hint of document.querySelectorAll<HTMLElement>("[data-when-offline]")) hint.hidden = navigator.onLine;
}

for (const event of ["online", "offline", "pageshow"]) addEventListener(event, showOfflineHints);
showOfflineHints();
