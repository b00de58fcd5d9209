// The script of the pages with a roll call or a lesson. The staff's other pages load it if this phone keeps a form.
import { confirmed, expireConfirmed, needsAttention } from "./lib/confirmedforms";
import { optional } from "./lib/optional";
import { outdated } from "./lib/resend";
import { takeOverForm } from "./lib/rollform";
import { currentEpoch, readSender } from "./lib/sender";
import { UnsentList } from "./lib/unsentlist";

const sender = readSender();
const list = new UnsentList(sender);
const isAboutRolls = document.querySelector("#rolls-page") !== null; // No other page is left for a confirmation.

let hasInput = false;
for (const type of ["input", "submit"]) document.addEventListener(type, () => (hasInput = true));

let { epoch } = sender;
document.querySelector(".pulse")?.addEventListener("hadir:shown", () => {
  if ([epoch, ""].includes(currentEpoch())) return;
  epoch = currentEpoch();
  list.resend(epoch);
});

/** reloadAfterResend replaces a page that was read without the resent forms, and may ask for their roll call again. */
function reloadAfterResend(): void {
  const url = new URL(location.pathname + location.search, location.href);
  if (!confirmed(sender.user).some(needsAttention)) url.searchParams.set("did", "resent");
  location.replace(url.href);
}

async function sendAll(): Promise<void> {
  const isOutdated = (): boolean => outdated(sender.user, sender.epoch).length > 0;
  const wasOutdated = isOutdated();
  list.resend(sender.epoch);
  takeOverForm(list);

  const confirmation = await list.sendDue();
  if (!isAboutRolls || hasInput) return;
  if (confirmation && list.shown === undefined) location.replace(confirmation);
  else if (wasOutdated && !isOutdated()) reloadAfterResend();
}

expireConfirmed(sender.epoch);
list.noteSeen(location.href);
void sendAll();
if (isAboutRolls) optional(() => navigator.storage?.persist());
