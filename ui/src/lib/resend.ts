// Keeps the forms that a server has confirmed, and resends them after a restore from a backup. Every restore begins a
// new epoch, so a form that was confirmed in another epoch may be lost. It is resent with its original key and time.
// The server ignores a form that the backup contains, so resending too often does no harm.
import { addConfirmed, type Confirmed, confirmed, type Owner, type SavedForm, updateConfirmed } from "./confirmedforms";
import { deliver, isOverruled, isSignedOut, isStored, lostRowsOf, pageOf, reasonIn, receiptOf } from "./deliver";
import { localURL } from "./directory";
import type { Server } from "./school";

/** noteConfirmed keeps a form that a response has confirmed. server is that of the page that has sent it. */
export function noteConfirmed(url: string, { user, title, fields, answers }: SavedForm, server: Server, response: Response): void {
  const { school, epoch } = server;
  const outcome = { school, epoch, confirmedAt: Date.now(), receipt: receiptOf(response), lostRows: lostRowsOf(response) };
  addConfirmed({ url, user, title, fields, answers, ...outcome });
}

/** outdated returns the forms of a user that no server has decided in the current epoch. */
export const outdated = (owner: Owner): Confirmed[] => confirmed(owner).filter((form) => form.epoch !== owner.epoch);

async function outcomeOf(response: Response): Promise<Partial<Confirmed>> {
  if (!isStored(response)) return { refusal: reasonIn(await pageOf(response)) };
  const overruledURL = isOverruled(response) ? localURL(response) : undefined;
  return { refusal: undefined, overruledURL, receipt: receiptOf(response), lostRows: lostRowsOf(response) };
}

/** resend sends the outdated forms in their order. It returns false if the user has to sign in first. */
export async function resend(owner: Owner): Promise<boolean> {
  const { school, epoch } = owner;
  for (const form of outdated(owner)) {
    // The field anyway skips the server's questions, which the teacher has answered the first time.
    const fields = { ...form.fields, origin_school: school ?? null, receipt: form.receipt, anyway: "on" };
    const response = await deliver(form.url, () => fields, () => undefined);
    if (isSignedOut(response)) return false;
    updateConfirmed({ ...form, ...(await outcomeOf(response)), school, epoch, confirmedAt: Date.now() });
  }
  return true;
}
