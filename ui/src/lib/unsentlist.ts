// Lists the rolls and lessons that are only on this phone, and sends those that are due.
import { deliver, isOverruled, isSignedOut, isStored } from "./deliver";
import type { Texts } from "./texts";
import { ulid } from "./ulid";
import { keep, type Unsent, unsent } from "./unsent";

function element<K extends keyof HTMLElementTagNameMap>(tag: K, className: string, text = ""): HTMLElementTagNameMap[K] {
  return Object.assign(document.createElement(tag), { className, textContent: text });
}

/**
 * listUnsent fills the list. shown is the URL of the form on the page, which the list leaves out. A page without a form
 * makes way for the confirmation, once all forms are stored as they were entered.
 */
export async function listUnsent(list: HTMLElement, texts: Texts, user: string, shown?: string): Promise<void> {
  const others = (): Array<[string, Unsent]> => [...unsent(user)].filter(([url, form]) => url !== shown || form.check);
  const sent: string[] = [];

  const rowOf = ([url, form]: [string, Unsent]): HTMLElement => {
    const row = element("p", "alert health");
    const text = form.check ? texts.get("unsent.overruled", form.title) : texts.get("unsent.listed", form.title);
    const open = Object.assign(element("a", "button", texts.get("unsent.open")), { href: form.check ?? url });
    row.append(element("span", "", text), open);
    if (form.isDue) return row; // A server may have it already.

    row.appendChild(element("button", "danger", texts.get("unsent.discard"))).addEventListener("click", () => {
      keep(url, undefined);
      show();
    });
    return row;
  };
  const show = (): void => {
    list.textContent = "";
    list.append(...sent.map((title) => element("p", "done", texts.get("unsent.sent", title))), ...others().map(rowOf));
    list.hidden = list.children.length === 0;
  };
  show();

  let confirmation = "";
  for (const [url, form] of others().filter(([, { isDue }]) => isDue)) {
    const response = await deliver(url, () => form.fields, () => undefined);
    if (isSignedOut(response)) return location.assign(response.url);

    const stored = unsent(user).get(url);
    if (stored && JSON.stringify(stored) !== JSON.stringify(form)) return location.reload(); // Another tab has changed it.
    if (stored) keep(url, after(form, response));
    if (isStored(response) && !isOverruled(response)) {
      sent.push(form.title);
      confirmation = response.url;
    }
    show();
  }
  if (confirmation && shown === undefined && !others().some(([, form]) => form.check)) location.replace(confirmation);
}

/** after returns what the phone keeps of a form that has its decision. A refused one waits for the teacher. */
function after(form: Unsent, response: Response): Unsent | undefined {
  if (isOverruled(response)) return { ...form, fields: {}, isDue: false, check: response.url };
  if (isStored(response)) return undefined;
  return { ...form, fields: { ...form.fields, key: ulid(Date.now()) }, isDue: false }; // The old key is bound to the refusal.
}
