// Lists the rolls and lessons that are only on this phone, and sends those that are due.
import { markTaken } from "./classes";
import { deliver, isOverruled, isSignedOut, isStored } from "./deliver";
import type { Fields } from "./fields";
import type { Texts } from "./texts";
import { ulid } from "./ulid";
import { keep, type Unsent, unsent } from "./unsent";

function element<K extends keyof HTMLElementTagNameMap>(tag: K, className: string, text = ""): HTMLElementTagNameMap[K] {
  return Object.assign(document.createElement(tag), { className, textContent: text });
}

/**
 * listUnsent fills the list. shown is the URL of the form on the page, which the list leaves out. A page without a form
 * navigates to the confirmation, once all forms are stored as they were entered.
 */
export async function listUnsent(list: HTMLElement, texts: Texts, user: string, shown?: string): Promise<void> {
  const others = (): Array<[string, Unsent]> => [...unsent(user)].filter(([url, form]) => url !== shown || form.overruledURL);
  const sent: string[] = [];

  const rowOf = ([url, form]: [string, Unsent]): HTMLElement => {
    const row = element("p", "alert health");
    let text = form.isRefused ? texts.get("unsent.needs_you", form.title) : texts.get("unsent.listed", form.title);
    if (form.overruledURL) text = texts.get("unsent.overruled", form.title);
    const open = Object.assign(element("a", "button", texts.get("unsent.open")), { href: form.overruledURL ?? url });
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
    const isCurrent = (): boolean => unsent(user).get(url)?.fields["key"] === form.fields["key"];
    const fields = (): Fields => {
      if (isCurrent()) return form.fields;
      location.reload();
      throw new Error("another tab has the form");
    };
    const response = await deliver(url, fields, () => undefined);
    if (isSignedOut(response)) return; // It stays due.
    if (!isCurrent()) return location.reload();

    // The old key is bound to a refusal.
    if (isStored(response)) noteStored(user, url, response);
    else keep(url, { ...form, fields: { ...form.fields, key: ulid(Date.now()) }, isDue: false, isRefused: true });
    if (isStored(response) && !isOverruled(response)) {
      sent.push(form.title);
      confirmation = response.url;
    }
    show();
  }
  if (confirmation && shown === undefined && !others().some(([, form]) => form.overruledURL)) location.replace(confirmation);
}

/** noteStored removes a form that a server has stored. One with overruled answers stays listed until the teacher has seen them. */
export function noteStored(user: string, url: string, response: Response): void {
  const title = unsent(user).get(url)?.title ?? "";
  keep(url, isOverruled(response) ? { user, title, fields: {}, isDue: false, overruledURL: response.url } : undefined);
  markTaken(url);
}
