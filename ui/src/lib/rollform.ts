// A classroom may have no signal. This module keeps the form of a roll call or a lesson on the phone until a server has
// stored it, and sends it when the network is back. All attempts have the same idempotency key, so it is stored once.
//
// A form is a draft until the teacher presses Save. From then on it is due: it is sent until a server has decided it.
//
// Each pupil's row has an answer, such as "present" or "sick". The form's origin states for which school and user, and
// when, its page was read. A server needs that if the form is resent after a restore from a backup.
import { type Answer, readAnswers } from "./answers";
import { canOpenPages, offerServers } from "./ask";
import type { SavedForm } from "./confirmedforms";
import { deliver, isSignedOut, isStored, pageOf, reasonIn } from "./deliver";
import { localURL } from "./directory";
import { answerIn, changeTimes, type Fields, read, restore } from "./fields";
import { flushForms } from "./keptforms";
import { noteConfirmed } from "./resend";
import { originOf, type Sender } from "./sender";
import { withSession } from "./session";
import type { Texts } from "./texts";
import { watchTicks } from "./ticks";
import { ulid } from "./ulid";
import { keep, unsent } from "./unsent";
import type { UnsentList } from "./unsentlist";

const urlOf = (form: HTMLFormElement): string => form.getAttribute("action") ?? "";

/** takeOverForm makes the page's roll call or lesson, if it has one, work offline. */
export function takeOverForm(list: UnsentList): void {
  const form = document.querySelector<HTMLFormElement>(".roll[data-group]");
  if (!form) return;
  new OutboxForm(form, list).resume();
  void list.recovered.then((urls) => urls.includes(urlOf(form)) && location.reload()); // The disk had a newer version.
}

/** OutboxForm is the form on the page. */
class OutboxForm {
  private readonly sender: Sender;
  private readonly texts: Texts;
  private readonly url: string;
  private readonly isRoll: boolean;
  private readonly status = document.createElement("div");
  private fields: Fields = {}; // as the teacher has left them. A form that is opened again may have further rows.
  private answers: Answer[] = [];
  private refusal: string | undefined; // of the last attempt
  private isDue = false;
  private isInStorage = false;
  private isSending = false;
  private isWaiting = false; // for a connection, or for older forms
  // isPaused is set while the teacher edits a due roll call, and has yet to save the edit.
  private isPaused = false;

  constructor(private readonly form: HTMLFormElement, private readonly list: UnsentList) {
    this.sender = list.sender;
    this.texts = list.texts;
    this.url = urlOf(form);
    list.shown = this.url;
    this.isRoll = !form.matches(".lesson");
    this.status.className = "alert unsent";
    this.status.setAttribute("role", "status");
    form.querySelector(".foot")?.prepend(this.status);
    if (!this.isRoll) history.replaceState(null, "", this.url); // A reload then opens the same periods.

    const edit = (): unknown => this.isPaused || this.takeFields();
    watchTicks(form, edit);
    form.addEventListener("input", edit);
    form.addEventListener("submit", (event) => {
      event.preventDefault();
      this.save();
    });
    // After a change of the periods, this button has the rows as a new form would open them.
    const refill = this.field("refill") as HTMLInputElement | null;
    refill?.addEventListener("click", (event) => {
      event.preventDefault();
      restore(form, Object.fromEntries(new URLSearchParams(refill.value)));
      refill.remove();
      edit();
    });
    form.querySelector("[data-change]")?.addEventListener("click", () => this.pause());
    document.querySelector('form[action$="/delete"]')?.addEventListener("submit", (event) => {
      event.preventDefault();
      void this.delete(event.target as HTMLFormElement);
    });
  }

  /** resume brings back what the teacher has entered before, and sends it if it is due. */
  resume(): void {
    const stored = unsent(this.sender).get(this.url);
    if (!stored || stored.overruledURL) return;

    const isToday = Boolean(this.field("is_today").value);
    restore(this.form, stored.fields);
    this.form.classList.add("started");
    this.form.dispatchEvent(new Event("hadir:restored"));
    // A server whose clock has stopped opens yesterday's draft as today's form. Yesterday's time in the field device
    // would hide that the server's day is wrong.
    if (isToday && !stored.isDue) this.field("device").value = "";
    this.status.textContent = this.texts.get("unsent.restored");

    this.fields = { ...originOf(this.sender), ...stored.fields }; // Version 0.5.0 has no origin.
    this.answers = stored.answers ?? readAnswers(this.form);
    this.refusal = stored.refusal;
    this.isDue = stored.isDue;
    this.isInStorage = true;
    if (stored.isDue) void this.send();
  }

  private field(name: string): HTMLInputElement {
    return this.form.querySelector(`[name="${name}"]`) as HTMLInputElement;
  }

  /** takeFields reads the form's current input, and stores it on the phone. */
  private takeFields(): void {
    // The field device has the phone's time of the first input. The server compares it with the day of the lesson, so
    // the two still agree if the form is sent on the next day.
    if (!this.isRoll) this.field("device").value ||= String(Date.now());
    if (this.isDue) this.supersede();
    const fields = read(this.form);
    const times = this.isDue && !this.isRoll ? changeTimes(this.fields, fields, Date.now() + this.sender.ahead) : {};
    this.fields = { ...fields, ...times, ...originOf(this.sender, this.fields) };
    this.answers = readAnswers(this.form);
    this.store();
  }

  /**
   * supersede prepares the edit of a due form, which a server may have stored already. The form gets a new key. In each
   * changed row of a roll call, the field was.ID gets the answer that was sent, and the time of the edit.
   */
  private supersede(): void {
    this.field("key").value = ulid(Date.now());
    const changed = read(this.form);
    for (const name of Object.keys(this.fields).filter((name) => this.isRoll && name.startsWith("was.") && name in changed)) {
      const id = name.slice("was.".length);
      const sent = answerIn(this.fields, id);
      if (answerIn(changed, id) !== sent) this.field(name).value = `${sent}@${Date.now() + this.sender.ahead}`;
    }
  }

  private saved(): SavedForm {
    const { group, day } = this.form.dataset;
    const subject = this.isRoll ? "" : this.field("subject").value;
    const title = [subject, group, day].filter(Boolean).join(" · ");
    return { user: this.sender.user, title, fields: this.fields, answers: this.answers, refusal: this.refusal };
  }

  private store(): void {
    const form = { ...this.saved(), isDue: this.isDue, isRefused: this.refusal !== undefined };
    this.isInStorage = keep(this.sender, this.url, form);
  }

  private discard(): void {
    keep(this.sender, this.url, undefined);
  }

  /** save handles the Save button: it makes the form due, and starts to send it. */
  private save(): void {
    this.field("device").value ||= String(Date.now());
    this.field("taken_at").value ||= String(Date.now() + this.sender.ahead);
    if (!this.isDue || this.isPaused) this.takeFields();
    this.isDue = true;
    this.isPaused = false;
    this.refusal = undefined;
    this.store();
    if (this.isSending) void this.showUnsent();
    else void this.send();
  }

  /** pause stops sending a due form, so that the teacher can edit it. */
  private pause(): void {
    this.isPaused = true;
    this.form.classList.remove("waits");
    this.status.textContent = this.texts.get("unsent.paused");
  }

  /** showUnsent shows that the form is not sent, and whether it is on disk. A roll folds to the pupils who are missing. */
  private async showUnsent(): Promise<void> {
    this.isWaiting = true;
    await this.list.recovered;
    const isOnDisk = this.isInStorage && (await flushForms());
    if (!this.isWaiting || this.isPaused) return;

    this.status.textContent = isOnDisk ? this.texts.get("unsent.waiting") : this.texts.get("unsent.unkept");
    this.form.classList.toggle("waits", this.isRoll);
  }

  /** fieldsToSend throws if nothing may be sent now. The page reloads if another tab has sent or changed the form. */
  private fieldsToSend(): Fields {
    if (this.isPaused) throw new Error("the form is being changed");
    if (!this.isInStorage || unsent(this.sender).get(this.url)?.fields["key"] === this.fields["key"]) return this.fields;
    location.reload();
    throw new Error("another tab has the form");
  }

  /**
   * send sends the form until a server has decided it, and then opens the confirmation or shows the refusal. If the
   * teacher has edited the form meanwhile, it sends the new version too.
   */
  private async send(): Promise<void> {
    this.isSending = true;
    this.status.textContent = this.texts.get("unsent.sending");
    if (this.list.isResending()) void this.showUnsent();
    await this.list.resent;
    let sent = this.fields;
    const response = await withSession(() => deliver(this.url, () => (sent = this.fieldsToSend()), () => void this.showUnsent()));
    this.isWaiting = false;

    const latest = (this.isInStorage && unsent(this.sender).get(this.url)?.fields) || this.fields;
    if (this.isPaused || latest["key"] !== sent["key"]) { // It has changed meanwhile.
      if (isStored(response)) noteConfirmed(this.url, { ...this.saved(), fields: sent }, this.sender, response);
      return this.send();
    }
    if (isStored(response)) {
      this.list.noteStored(this.url, this.saved(), response);
      return this.confirm(response, this.saved().title);
    }
    await this.showRefusal(response);
    this.isSending = false;
  }

  /** delete sends the form that deletes the lesson. The phone keeps it too, or a resend would bring the lesson back. */
  private async delete(form: HTMLFormElement): Promise<void> {
    const fields = { ...read(form), ...originOf(this.sender), delete: "on" };
    await this.list.resent;
    const waiting = (): string => (this.status.textContent = this.texts.get("unsent.unkept"));
    const response = await withSession(() => deliver(urlOf(form), () => fields, waiting));
    if (!isStored(response)) {
      this.status.textContent = isSignedOut(response) ? this.texts.get("unsent.signed_out") : reasonIn(await pageOf(response));
      return;
    }

    const { user, title } = this.saved();
    this.discard();
    const deletion = this.texts.get("unsent.deletion", title);
    noteConfirmed(urlOf(form), { user, title: deletion, fields }, this.sender, response);
    await this.confirm(response, deletion);
  }

  /** confirm opens the confirmation. If that would end at the browser's error page, a line replaces the form instead. */
  private async confirm(response: Response, title: string): Promise<void> {
    await flushForms();
    if (canOpenPages()) return location.replace(localURL(response));
    Object.assign(this.status, { className: "done", textContent: this.texts.get("unsent.sent", title) });
    this.form.replaceWith(this.status);
    offerServers(true);
  }

  /** showRefusal replaces the form by the one that the server has sent back, or else shows the reason. */
  private async showRefusal(response: Response): Promise<void> {
    this.form.classList.remove("waits");
    if (isSignedOut(response)) {
      this.status.textContent = this.texts.get("unsent.refused", this.texts.get("unsent.signed_out"));
      return;
    }

    const page = await pageOf(response);
    this.isDue = false;
    this.refusal = reasonIn(page);
    this.store();
    const answer = page.querySelector("[name=device]")?.closest<HTMLFormElement>(".roll");
    if (!answer) {
      this.status.textContent = this.texts.get("unsent.refused", this.refusal);
      return;
    }

    this.discard();
    page.querySelector("#unsent")?.replaceWith(this.list.element);
    document.querySelector("main")?.replaceWith(answer.closest("main") as HTMLElement);
    const returned = new OutboxForm(answer, this.list);
    returned.fields = this.fields; // It keeps their origin.
    returned.refusal = this.refusal;
    returned.takeFields();
    document.querySelector<HTMLElement>("[data-focus]")?.focus();
    document.querySelector<HTMLElement>("[aria-invalid]")?.focus();
  }
}
