// Lists the roll calls and lessons that the server lacks, and sends those that are due.
//
// The phone keeps two kinds of forms. An unsent form is due once the teacher has pressed Save. A confirmed form was
// stored by a server, and is resent if a restore from a backup has begun a new epoch. An answer, such as "absent", is
// overruled if the server has kept another entry for that pupil, such as a colleague's "sick".
import { readAnswers } from "./answers";
import { markTaken } from "./classes";
import { type Confirmed, confirmed, needsAttention, removeConfirmed, type SavedForm, updateConfirmed } from "./confirmedforms";
import { deliverWhile, isOverruled, isSignedOut, isStored, pageOf, reasonIn } from "./deliver";
import { localURL } from "./directory";
import { flushForms, recoverForms } from "./keptforms";
import { noteConfirmed, outdated, resend } from "./resend";
import { originOf, type Sender } from "./sender";
import { Texts } from "./texts";
import { ulid } from "./ulid";
import { keep, type Unsent, unsent } from "./unsent";
import { button, element, link, notice, refusal } from "./unsentrow";

export class UnsentList {
  readonly element = document.querySelector("#unsent") as HTMLElement;
  readonly texts = new Texts(this.element.dataset["texts"] ?? "{}");
  /** recovered is the result of recoverForms. */
  readonly recovered: Promise<string[]>;
  /**
   * resent settles when the confirmed forms have been resent. A newer form waits for that, because it may change them.
   */
  resent: Promise<unknown>;
  /** shown is the URL of the form on the page, which sends itself. */
  shown: string | undefined;
  private epoch: string;
  private status: HTMLElement[] = [];

  constructor(readonly sender: Sender) {
    this.epoch = sender.epoch;
    this.recovered = recoverForms(sender);
    this.resent = this.recovered;
  }

  /** resend sends the confirmed forms of other epochs again. */
  resend(epoch: string): void {
    this.epoch = epoch;
    this.resent = this.resent.then(async () => {
      if (outdated({ ...this.sender, epoch }).length === 0) return;
      this.report(notice(this.texts.get("unsent.resending")));
      if (!(await resend({ ...this.sender, epoch }))) return this.askToSignIn();

      const isComplete = !confirmed(this.sender).some(needsAttention);
      this.report(...(isComplete ? [element("p", "done", this.texts.get("did.resent"))] : []));
      document.dispatchEvent(new Event("hadir:refresh"));
    });
  }

  /** isResending reports whether a newer form has to wait for confirmed ones. */
  isResending(): boolean {
    return outdated({ ...this.sender, epoch: this.epoch }).length > 0;
  }

  /** sendDue sends the forms that wait. It returns the URL of the last confirmation, unless answers were overruled. */
  async sendDue(): Promise<string | undefined> {
    let confirmation: string | undefined;
    await this.recovered;
    this.show();
    await this.resent;

    for (const [url, stored] of this.others().filter(([, { isDue }]) => isDue)) {
      const form = { ...stored, fields: { ...originOf(this.sender), ...stored.fields } }; // Version 0.5.0 has no origin.
      const isCurrent = (): boolean => unsent(this.sender).get(url)?.fields["key"] === form.fields["key"];
      const response = await deliverWhile(isCurrent, url, form.fields);
      if (!response || !isCurrent()) continue; // Another tab has sent or changed it.
      if (isSignedOut(response)) return void this.askToSignIn(); // It stays due.

      if (isStored(response)) this.noteStored(url, form, response);
      else await noteRefused(this.sender, url, form, response);
      if (isStored(response) && !isOverruled(response)) {
        this.status.push(element("p", "done", this.texts.get("unsent.sent", form.title)));
        confirmation = localURL(response);
      }
      this.show();
    }
    this.show();
    await flushForms();
    return this.others().some(([, form]) => form.overruledURL) ? undefined : confirmation;
  }

  /** noteStored moves a form to the confirmed ones. Overruled answers stay listed until the teacher has seen them. */
  noteStored(url: string, form: SavedForm, response: Response): void {
    const { user, title } = form;
    keep(this.sender, url, isOverruled(response) ? { user, title, fields: {}, isDue: false, overruledURL: localURL(response) } : undefined);
    noteConfirmed(url, form, this.sender, response);
    markTaken(url);
  }

  /** noteSeen removes the notices about overruled answers that link to page, which the teacher has just opened. */
  noteSeen(page: string): void {
    for (const [url, form] of unsent(this.sender)) {
      if (form.overruledURL === page) keep(this.sender, url, undefined);
    }
    for (const form of confirmed(this.sender)) {
      if (form.overruledURL === page) updateConfirmed({ ...form, overruledURL: undefined });
    }
  }

  /** others returns the unsent forms that this list handles. The form on the page sends itself, and is left out. */
  private others(): Array<[string, Unsent]> {
    return [...unsent(this.sender)].filter(([url, form]) => url !== this.shown || form.overruledURL);
  }

  private askToSignIn(): void {
    this.report(notice(this.texts.get("unsent.sign_in"), link(this.texts.get("unsent.open"), "/")));
  }

  private report(...status: HTMLElement[]): void {
    this.status = status;
    this.show();
  }

  private show(): void {
    const resent = confirmed(this.sender).filter(needsAttention).map((form) => this.confirmedRow(form));
    this.element.textContent = "";
    this.element.append(...this.status, ...resent, ...this.others().map(([url, form]) => this.unsentRow(url, form)));
    this.element.hidden = this.element.children.length === 0;
  }

  /** action returns a button that changes the stored forms. */
  private action(text: string, change: () => void, className?: string): HTMLElement {
    const press = (): void => {
      change();
      this.show();
    };
    return button(text, press, className);
  }

  private unsentRow(url: string, form: Unsent): HTMLElement {
    const { texts } = this;
    const open = link(texts.get("unsent.open"), form.overruledURL ?? url);
    if (form.isDue) return notice(texts.get("unsent.listed", form.title), open); // A server may have it already.

    const discard = this.action(texts.get("unsent.discard"), () => keep(this.sender, url, undefined), "danger");
    if (form.overruledURL) return notice(texts.get("unsent.overruled", form.title), open, discard);
    if (form.isRefused) return refusal(texts, texts.get("unsent.needs_you", form.title), form, open, discard);
    return notice(texts.get("unsent.listed", form.title), open, discard);
  }

  /** confirmedRow returns the row of a resent form that was refused, was overruled, or has lost some pupils. */
  private confirmedRow(form: Confirmed): HTMLElement {
    const { texts } = this;
    const heading = texts.get("unsent.lost", form.title);
    if (form.refusal !== undefined) {
      const retry = this.action(texts.get("unsent.retry"), () => {
        // Without an epoch, the form counts as outdated, and is resent.
        updateConfirmed({ ...form, epoch: "" });
        this.resend(this.epoch);
      });
      return refusal(texts, heading, form, retry, this.action(texts.get("unsent.discard"), () => removeConfirmed(form), "danger"));
    }

    if (form.overruledURL) return notice(texts.get("unsent.overruled", form.title), link(texts.get("unsent.open"), form.overruledURL));

    const answers = form.answers?.filter(([id]) => form.lostRows?.includes(id));
    const discard = this.action(texts.get("unsent.discard"), () => updateConfirmed({ ...form, lostRows: undefined }), "danger");
    return refusal(texts, heading, { ...form, fields: {}, answers, refusal: texts.get("unsent.lost_rows") }, discard);
  }
}

/** noteRefused keeps a form with its reason. It gets a new key, because the old one may be bound to the refusal. */
async function noteRefused(sender: Sender, url: string, form: Unsent, response: Response): Promise<void> {
  const page = await pageOf(response);
  const fields = { ...form.fields, key: ulid(Date.now()) };
  const answers = form.answers ?? readAnswers(page);
  keep(sender, url, { ...form, fields, answers, isDue: false, isRefused: true, refusal: reasonIn(page) });
}
