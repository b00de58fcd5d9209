// A classroom may have no signal. This module keeps the form of a roll or a lesson on the phone until a server has stored
// it, and sends it when the network is back. Each attempt has the key of the form, so it is stored once.
import { deliver, isSignedOut, isStored } from "./deliver";
import { type Fields, read, restore } from "./fields";
import { Texts } from "./texts";
import { watchTicks } from "./ticks";
import { ulid } from "./ulid";
import { keep, unsent } from "./unsent";
import { listUnsent, noteStored } from "./unsentlist";

/** Sender is the user of a page. */
export interface Sender {
  user: string;
  ahead: number; // the site's clock minus this phone's, in milliseconds
}

const urlOf = (form: HTMLFormElement): string => form.getAttribute("action") ?? "";

/** start takes over the form of the page, if it has one, and lists the other forms that are not sent. */
export function start(sender: Sender): void {
  const list = document.querySelector("#unsent") as HTMLElement;
  const texts = new Texts(list.dataset["texts"] ?? "{}");
  const form = document.querySelector<HTMLFormElement>(".roll");
  if (form) new OutboxForm(form, sender, texts).resume();
  if (form && !location.search.includes("date=")) reloadTomorrow(form);
  void listUnsent(list, texts, sender.user, form ? urlOf(form) : undefined);
}

/** reloadTomorrow keeps a tab that was left open from offering yesterday's roll as today's. */
function reloadTomorrow(form: HTMLFormElement): void {
  const today = (): string => new Date(Date.now()).toDateString();
  const opened = today();
  document.addEventListener("visibilitychange", () => {
    if (!document.hidden && form.matches(".untouched") && today() !== opened) location.reload();
  });
}

/** answerIn returns the answer in the row of a pupil. */
function answerIn(fields: Fields, id: string): string {
  const [tick, reason] = ["pick", "why"].map((field) => fields[`${field}.${id}`]);
  return tick ? "present" : (reason ?? "");
}

/** OutboxForm is the form on the page. */
class OutboxForm {
  private readonly url: string;
  private readonly isRoll: boolean;
  private readonly status = document.createElement("div");
  private fields: Fields = {}; // as the teacher has left them. A form that is opened again may have further rows.
  private isDue = false;
  private isInStorage = false;
  private isSending = false;
  private isPaused = false; // the teacher changes a roll that is due, and has yet to save that

  constructor(private readonly form: HTMLFormElement, private readonly sender: Sender, private readonly texts: Texts) {
    this.url = urlOf(form);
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
    form.querySelector("[data-change]")?.addEventListener("click", () => this.pause());
    document.querySelector('form[action$="/delete"]')?.addEventListener("submit", () => keep(this.url, undefined));
  }

  /** resume brings back what the teacher has entered before, and sends it if it is due. */
  resume(): void {
    const stored = unsent(this.sender.user).get(this.url);
    if (stored?.overruledURL && document.querySelector("#kept")) keep(this.url, undefined);
    if (!stored || stored.overruledURL) return;

    const isToday = Boolean(this.field("is_today").value);
    restore(this.form, stored.fields);
    this.form.classList.add("started");
    this.form.dispatchEvent(new Event("hadir:restored"));
    if (isToday && !stored.isDue) this.field("device").value = ""; // A server whose clock stood still opens yesterday's draft as today's.
    this.status.textContent = this.texts.get("unsent.restored");

    this.fields = stored.fields;
    this.isDue = stored.isDue;
    this.isInStorage = true;
    if (stored.isDue) void this.send();
  }

  private field(name: string): HTMLInputElement {
    return this.form.querySelector(`[name="${name}"]`) as HTMLInputElement;
  }

  private takeFields(): void {
    // The server compares the day of a lesson with the time of the first input, so one that has waited a night agrees.
    if (!this.isRoll) this.field("device").value ||= String(Date.now());
    if (this.isDue) this.supersede();
    this.fields = read(this.form);
    this.store();
  }

  /**
   * supersede prepares the change of a form that a server may have stored already. It needs another key, and each row of
   * a roll that differs now begins from the answer that was sent, with the time of the change.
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

  private store(): void {
    const { group, day } = this.form.dataset;
    const title = [this.fields["subject"], group, day].filter(Boolean).join(" · ");
    keep(this.url, { user: this.sender.user, title, fields: this.fields, isDue: this.isDue });
    this.isInStorage = unsent(this.sender.user).has(this.url);
  }

  private save(): void {
    this.field("device").value ||= String(Date.now());
    this.field("taken_at").value ||= String(Date.now() + this.sender.ahead);
    if (!this.isDue || this.isPaused) this.takeFields();
    this.isDue = true;
    this.isPaused = false;
    this.store();
    if (this.isSending) this.showUnsent();
    else void this.send();
  }

  private pause(): void {
    this.isPaused = true;
    this.form.classList.remove("waits");
    this.status.textContent = this.texts.get("unsent.paused");
  }

  /** showUnsent shows that the form is not sent. A roll folds to the pupils who are missing. */
  private showUnsent(): void {
    this.status.textContent = this.isInStorage ? this.texts.get("unsent.waiting") : this.texts.get("unsent.unkept");
    this.form.classList.toggle("waits", this.isRoll);
  }

  /** fieldsToSend throws if nothing may be sent now. The page reloads if another tab has sent or changed the form. */
  private fieldsToSend(): Fields {
    if (this.isPaused) throw new Error("the form is being changed");
    if (!this.isInStorage || unsent(this.sender.user).get(this.url)?.fields["key"] === this.fields["key"]) return this.fields;
    location.reload();
    throw new Error("another tab has the form");
  }

  private async send(): Promise<void> {
    this.isSending = true;
    this.status.textContent = this.texts.get("unsent.sending");
    let sent = this.fields;
    const response = await deliver(this.url, () => (sent = this.fieldsToSend()), () => this.isPaused || this.showUnsent());

    const latest = unsent(this.sender.user).get(this.url)?.fields ?? this.fields;
    if (this.isPaused || latest["key"] !== sent["key"]) return this.send(); // It has changed meanwhile.
    if (isStored(response)) {
      noteStored(this.sender.user, this.url, response);
      return location.replace(response.url);
    }
    await this.showRefusal(response);
    this.isSending = false;
  }

  /** showRefusal replaces the form by the one that the server has sent back, or else shows the reason. */
  private async showRefusal(response: Response): Promise<void> {
    this.form.classList.remove("waits");
    if (isSignedOut(response)) {
      this.status.textContent = this.texts.get("unsent.refused", this.texts.get("unsent.signed_out"));
      return;
    }

    this.isDue = false;
    this.store();
    const page = new DOMParser().parseFromString(await response.text().catch(() => ""), "text/html");
    const answer = page.querySelector("[name=device]")?.closest<HTMLFormElement>(".roll");
    if (!answer) {
      const reason = page.querySelector("[data-reason], .problem, #asks") ?? page.querySelector("h1");
      this.status.textContent = this.texts.get("unsent.refused", reason?.textContent ?? "");
      return;
    }

    keep(this.url, undefined);
    document.querySelector("main")?.replaceWith(answer.closest("main") as HTMLElement);
    new OutboxForm(answer, this.sender, this.texts).takeFields();
    document.querySelector<HTMLElement>("[data-focus]")?.focus();
    document.querySelector<HTMLElement>("[aria-invalid]")?.focus();
  }
}
