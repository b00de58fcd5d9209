// A classroom may have no signal. This script keeps the form of a lesson on the phone until a server has stored it, and
// sends it when the network is back. Each attempt has the key of the form, so the lesson is stored once.
import { send } from "./lib/send";
import { Texts } from "./lib/texts";
import { abortAfter } from "./lib/timeout";
import { ulid } from "./lib/ulid";
import { type Fields, keep, type Unsent, unsent } from "./lib/unsent";

const timeout = 15_000; // of one attempt

const list = document.querySelector("#unsent") as HTMLElement;
const user = list.dataset["user"] ?? "";
const texts = new Texts(list.dataset["texts"] ?? "{}");

type Control = HTMLInputElement | HTMLSelectElement;

const controlsOf = (form: HTMLFormElement): Control[] => [...form.querySelectorAll<Control>("input[name], select[name]")];

function element<K extends keyof HTMLElementTagNameMap>(tag: K, className: string, text = ""): HTMLElementTagNameMap[K] {
  return Object.assign(document.createElement(tag), { className, textContent: text });
}

function read(form: HTMLFormElement): Fields {
  const data = new FormData(form);
  return Object.fromEntries(controlsOf(form).map(({ name }) => [name, data.get(name) as string | null]));
}

/** restore fills a form. The row of a pupil who has joined the class since stays as it is. */
function restore(form: HTMLFormElement, fields: Fields): void {
  for (const control of controlsOf(form)) {
    const value = fields[control.name];
    if (value === undefined) continue;
    if (control instanceof HTMLInputElement && ["checkbox", "radio"].includes(control.type)) {
      control.checked = control.value === value;
    } else if (control.value !== value) {
      control.value = value ?? "";
      control.closest("details")?.setAttribute("open", "");
    }
  }
  form.classList.add("started");
}

/** deliver sends a form until a server has decided. Each attempt has the fields of that moment. */
function deliver(url: string, fields: () => Fields, waiting: () => void): Promise<Response> {
  const post = (): Promise<Response> => {
    const body = new URLSearchParams(Object.entries(fields()).filter(([, value]) => value !== null) as string[][]);
    return fetch(url, { method: "POST", body, signal: abortAfter(timeout) });
  };
  return send({ post, waiting, sleep: (ms) => new Promise((done) => setTimeout(done, ms)), random: Math.random });
}

/** isStored reports whether a response is the confirmation. Without a session, a form leads to the sign-in page. */
const isStored = (response: Response): boolean => response.redirected && new URL(response.url).searchParams.has("did");

/** tickAll does what the server does for "all are present": it ticks the unknown rows without a reason. */
function tickAll(form: HTMLFormElement): void {
  form.querySelectorAll("[data-unknown] [value=absent]:checked").forEach((reason) => {
    (reason.closest(".seat")?.querySelector(".here") as HTMLInputElement).checked = true;
  });
  form.classList.add("started");
}

/** watch takes over the form of the page. isAnswer is set if a server has sent it back with the teacher's input. */
function watch(form: HTMLFormElement, isAnswer: boolean): void {
  const url = form.getAttribute("action") ?? "";
  const status = element("div", "alert unsent");
  status.setAttribute("role", "status");
  form.querySelector(".foot")?.prepend(status);
  history.replaceState(null, "", url); // A reload then opens the same periods.

  // The server compares the day of the lesson with the time of the first input, so one that has waited a night agrees.
  const device = form.querySelector("[name=device]") as HTMLInputElement;
  let isDue = false;
  const store = (): void => {
    device.value ||= String(Date.now());
    const fields = read(form);
    const title = [fields["subject"], form.dataset["group"], form.dataset["day"]].filter(Boolean).join(" · ");
    keep(url, { user, title, fields, isDue });
  };

  const submit = async (): Promise<void> => {
    isDue = true;
    store();
    status.textContent = texts.get("unsent.sending");
    let sent = read(form);
    const response = await deliver(url, () => (sent = read(form)), () => (status.textContent = texts.get("unsent.waiting")));

    if (isStored(response) && JSON.stringify(sent) !== JSON.stringify(read(form))) {
      // The teacher has edited it meanwhile. Under a new key, the server offers that as a change of the stored lesson.
      (form.querySelector("[name=key]") as HTMLInputElement).value = ulid(Date.now());
      return submit();
    }
    if (isStored(response)) {
      keep(url, undefined);
      return location.replace(response.url);
    }

    const page = new DOMParser().parseFromString(await response.text().catch(() => ""), "text/html");
    isDue = false;
    store();
    const answer = page.querySelector<HTMLFormElement>(".lesson");
    if (!answer) {
      const reason = response.redirected ? texts.get("unsent.signed_out") : page.querySelector("[data-reason], h1")?.textContent;
      status.textContent = texts.get("unsent.refused", reason ?? "");
      return;
    }

    keep(url, undefined);
    document.querySelector("main")?.replaceWith(answer.closest("main") as HTMLElement);
    watch(answer, true);
    document.querySelector<HTMLElement>("[data-focus]")?.focus();
    document.querySelector<HTMLElement>("[aria-invalid]")?.focus();
  };

  form.addEventListener("input", store);
  form.querySelector("[name=all]")?.addEventListener("click", (event) => {
    event.preventDefault();
    tickAll(form);
    store();
  });
  form.addEventListener("submit", (event) => {
    event.preventDefault();
    if (!isDue) void submit();
  });
  document.querySelector('form[action$="/delete"]')?.addEventListener("submit", () => keep(url, undefined));

  const kept = unsent(user).get(url);
  if (isAnswer) return store();
  if (!kept) return;
  const isToday = Boolean(read(form)["is_today"]);
  restore(form, kept.fields);
  if (isToday && !kept.isDue) device.value = ""; // A server whose clock stood still opens yesterday's draft as today's.
  status.textContent = texts.get("unsent.restored");
  if (kept.isDue) void submit();
}

/** show lists a form that is not sent, and sends it if it is due. A refused one waits for the teacher. */
async function show(url: string, form: Unsent): Promise<void> {
  const text = element("span", "", texts.get("unsent.listed", form.title));
  const open = Object.assign(element("a", "button", texts.get("unsent.open")), { href: url });
  const discard = element("button", "danger", texts.get("unsent.discard"));
  const row = element("p", "alert health");
  row.append(text, open, discard);
  list.append(row);
  list.hidden = false;

  const remove = (): void => {
    keep(url, undefined);
    row.remove();
    list.hidden = list.children.length === 0;
  };
  discard.addEventListener("click", remove);
  if (!form.isDue) return;

  discard.remove(); // The server may have it already.
  const response = await deliver(url, () => form.fields, () => undefined);
  if (JSON.stringify(unsent(user).get(url)) !== JSON.stringify(form)) return location.reload(); // Another tab has changed it.
  if (isStored(response)) {
    remove();
    return location.replace(response.url);
  }
  keep(url, { ...form, fields: { ...form.fields, key: ulid(Date.now()) }, isDue: false }); // The old key is bound to the refusal.
  row.append(discard);
}

const form = document.querySelector<HTMLFormElement>(".lesson");
if (form) watch(form, false);
else unsent(user).forEach((kept, url) => void show(url, kept));
