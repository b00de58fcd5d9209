// Keeps the forms that a server has confirmed, and sends them again after a restore. Each keeps its key and its time.
// The server ignores those that the backup contains, so resending too often does no harm.
import { addConfirmed, type Confirmed, confirmed, type SavedForm, updateConfirmed } from "./confirmedforms";
import { deliver, isOverruled, isSignedOut, isStored, lostRowsOf, pageOf, reasonIn, receiptOf } from "./deliver";

/** noteConfirmed keeps a form that a response has confirmed. epoch is that of the page that has sent it. */
export function noteConfirmed(url: string, { user, title, fields, answers }: SavedForm, epoch: string, response: Response): void {
  const outcome = { epoch, confirmedAt: Date.now(), receipt: receiptOf(response), lostRows: lostRowsOf(response) };
  addConfirmed({ url, user, title, fields, answers, ...outcome });
}

/** outdated returns the forms of a user that no server has decided in an epoch. */
export const outdated = (user: string, epoch: string): Confirmed[] => confirmed(user).filter((form) => form.epoch !== epoch);

async function outcomeOf(response: Response): Promise<Partial<Confirmed>> {
  if (!isStored(response)) return { refusal: reasonIn(await pageOf(response)) };
  const overruledURL = isOverruled(response) ? response.url : undefined;
  return { refusal: undefined, overruledURL, receipt: receiptOf(response), lostRows: lostRowsOf(response) };
}

/** resend sends the outdated forms in their order. It returns false if the user has to sign in first. */
export async function resend(user: string, epoch: string): Promise<boolean> {
  for (const form of outdated(user, epoch)) {
    const fields = { ...form.fields, receipt: form.receipt, anyway: "on" }; // The teacher has answered all questions.
    const response = await deliver(form.url, () => fields, () => undefined);
    if (isSignedOut(response)) return false;
    updateConfirmed({ ...form, ...(await outcomeOf(response)), epoch });
  }
  return true;
}
