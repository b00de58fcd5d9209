// Sends roll calls and lessons. It is a part of staff.ts. The staff's other pages load it if this phone keeps a form.
//
// The phone keeps each such form until a server has stored it, and for some days afterwards, because a restore from a
// backup may lose it. Each restore begins a new epoch. This script sends the forms that wait, and resends the forms of
// earlier epochs.
import { confirmed, expireConfirmed, needsAttention } from "./lib/confirmedforms";
import { optional } from "./lib/optional";
import { outdated } from "./lib/resend";
import { takeOverForm } from "./lib/rollform";
import { currentServer } from "./lib/school";
import { readSender } from "./lib/sender";
import { UnsentList } from "./lib/unsentlist";

const sender = readSender();
const list = new UnsentList(sender);
const isAboutRolls = document.querySelector("#rolls-page") !== null; // Only such a page may be redirected.

let hasInput = false;
for (const type of ["input", "submit"]) document.addEventListener(type, () => (hasInput = true));

// The status line (the pulse) is refreshed regularly. If it names a new epoch of this school, a restore has happened.
let { epoch } = sender;
document.querySelector(".pulse")?.addEventListener("hadir:shown", () => {
  const server = currentServer();
  if (server.school !== sender.school || [epoch, ""].includes(server.epoch)) return;
  epoch = server.epoch;
  list.resend(epoch);
});

/** reloadAfterResend replaces a page that was read without the resent forms, and may ask for their roll call again. */
function reloadAfterResend(): void {
  const url = new URL(location.pathname + location.search, location.href);
  if (!confirmed(sender).some(needsAttention)) url.searchParams.set("did", "resent");
  location.replace(url.href);
}

/** sendAll sends all forms that the server lacks. It then shows the result, unless the user has begun to type. */
async function sendAll(): Promise<void> {
  list.resend(sender.epoch);
  takeOverForm(list);

  await list.recovered;
  expireConfirmed(sender.epoch);
  list.noteSeen(location.href);

  const isOutdated = (): boolean => outdated(sender).length > 0;
  const wasOutdated = isOutdated();
  const confirmation = await list.sendDue();
  if (!isAboutRolls || hasInput) return;
  if (confirmation && list.shown === undefined) location.replace(confirmation);
  else if (wasOutdated && !isOutdated()) reloadAfterResend();
}

void sendAll();

// Firefox asks the user for this permission, so it is requested only on a phone that has a form to keep.
const keepsForms = document.querySelector(".roll") !== null || confirmed(sender).length > 0;
if (isAboutRolls && keepsForms) optional(() => navigator.storage?.persist());
