// A classroom may have no signal. This module keeps the form of a roll or a lesson on the phone until a server has stored
// it, and sends it when the network is back. Each attempt has the key of the form, so it is stored once.
import { deliver, isSignedOut, isStored } from "./deliver";
import { type Fields, read, restore } from "./fields";
import { Texts } from "./texts";
import { watchTicks } from "./ticks";
import { ulid } from "./ulid";
import { keep, unsent } from "./unsent";
import { listUnsent } from "./unsentlist";

/** Phone has what a page knows about its user. */
export interface Phone {
  user: string;
  ahead: number; // the site's clock minus this phone's, in milliseconds
}

const urlOf = (form: HTMLFormElement): string => form.getAttribute("action") ?? "";

/** start takes over the form of the page, if it has one, and lists the other forms that are not sent. */
export function start(phone: Phone): void {
  const list = document.querySelector("#unsent") as HTMLElement;
  const texts = new Texts(list.dataset["texts"] ?? "{}");
  const form = document.querySelector<HTMLFormElement>("form.roll");
  if (form) new Watched(form, phone, texts).resume();
  if (form && !location.search.includes("date=")) reloadTomorrow(form);
  void listUnsent(list, texts, phone.user, form ? urlOf(form) : undefined);
}

/** reloadTomorrow keeps a tab that was left open from offering yesterday's roll as today's. */
function reloadTomorrow(form: HTMLFormElement): void {
  const today = (): string => new Date(Date.now()).toDateString();
  const opened = today();
  document.addEventListener("visibilitychange", () => {
    if (!document.hidden && form.matches(".untouched") && today() !== opened) location.reload();
  });
}

/** Watched is the form on the page. */
class Watched {
  private readonly url: string;
  private readonly status = document.createElement("div");
  private fields: Fields = {}; // as the teacher has left them. A form that is opened again may have further rows.
  private isDue = false;
  private isSending = false;

  constructor(private readonly form: HTMLFormElement, private readonly phone: Phone, private readonly texts: Texts) {
    this.url = urlOf(form);
    this.status.className = "alert unsent";
    this.status.setAttribute("role", "status");
    form.querySelector(".foot")?.prepend(this.status);
    if (form.matches(".lesson")) history.replaceState(null, "", this.url); // A reload then opens the same periods.

    watchTicks(form, () => this.edit());
    form.addEventListener("input", () => this.edit());
    form.addEventListener("submit", (event) => {
      event.preventDefault();
      this.save();
    });
    form.querySelector("[data-change]")?.addEventListener("click", () => form.classList.remove("waits"));
    document.querySelector('form[action$="/delete"]')?.addEventListener("submit", () => keep(this.url, undefined));
  }

  /** resume brings back what the teacher has entered before, and sends it if it is due. */
  resume(): void {
    const kept = unsent(this.phone.user).get(this.url);
    if (kept?.check === location.href) keep(this.url, undefined);
    if (!kept || kept.check) return;

    const isToday = Boolean(this.field("is_today").value);
    restore(this.form, kept.fields);
    this.form.classList.add("started");
    this.form.dispatchEvent(new Event("hadir:restored"));
    if (isToday && !kept.isDue) this.field("device").value = ""; // A server whose clock stood still opens yesterday's draft as today's.
    this.status.textContent = this.texts.get("unsent.restored");

    this.fields = kept.fields;
    this.isDue = kept.isDue;
    if (kept.isDue) void this.send();
  }

  private field(name: string): HTMLInputElement {
    return this.form.querySelector(`[name=${name}]`) as HTMLInputElement;
  }

  /** edit follows each input. A server may have stored the form under its key already, so the change needs another. */
  private edit(): void {
    if (this.isDue) this.field("key").value = ulid(Date.now());
    this.takeFields();
  }

  private takeFields(): void {
    // The server compares the day of the form with the time of the first input, so one that has waited a night agrees.
    this.field("device").value ||= String(Date.now());
    this.fields = read(this.form);
    this.store();
  }

  private store(): void {
    const { group, day } = this.form.dataset;
    const title = [this.fields["subject"], group, day].filter(Boolean).join(" · ");
    keep(this.url, { user: this.phone.user, title, fields: this.fields, isDue: this.isDue });
  }

  private save(): void {
    if (this.isSending) return this.wait();
    if (!this.form.matches(".lesson")) this.field("taken_at").value ||= String(Date.now() + this.phone.ahead);
    this.isDue = true;
    this.takeFields();
    void this.send();
  }

  /** wait shows that the form is not sent. A roll folds to the pupils who are missing. */
  private wait(): void {
    const isKept = unsent(this.phone.user).has(this.url);
    this.status.textContent = isKept ? this.texts.get("unsent.waiting") : this.texts.get("unsent.unkept");
    this.form.classList.toggle("waits", !this.form.matches(".lesson"));
  }

  private async send(): Promise<void> {
    this.isSending = true;
    this.status.textContent = this.texts.get("unsent.sending");
    let sent = this.fields;
    let failures = 0;
    const response = await deliver(this.url, () => (sent = this.fields), () => failures++ === 0 && this.wait());

    if (isStored(response) && sent !== this.fields) return this.send(); // The teacher has edited it meanwhile.
    if (isStored(response)) {
      keep(this.url, undefined);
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
    const answer = page.querySelector<HTMLFormElement>("form.roll");
    if (!answer) {
      const reason = page.querySelector("[data-reason], .problem") ?? page.querySelector("h1");
      this.status.textContent = this.texts.get("unsent.refused", reason?.textContent ?? "");
      return;
    }

    keep(this.url, undefined);
    document.querySelector("main")?.replaceWith(answer.closest("main") as HTMLElement);
    new Watched(answer, this.phone, this.texts).takeFields();
    document.querySelector<HTMLElement>("[data-focus]")?.focus();
    document.querySelector<HTMLElement>("[aria-invalid]")?.focus();
  }
}
