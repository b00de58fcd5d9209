// One row in the list of the forms that need the teacher's attention.
import { summarize } from "./answers";
import type { SavedForm } from "./confirmedforms";
import type { Texts } from "./texts";

export function element(tag: string, className: string, ...content: Array<Node | string>): HTMLElement {
  const created = Object.assign(document.createElement(tag), { className });
  created.append(...content);
  return created;
}

export const link = (text: string, href: string): HTMLElement => Object.assign(element("a", "button", text), { href });

export const button = (text: string, onclick: () => void, className = ""): HTMLElement =>
  Object.assign(element("button", className, text), { onclick });

/** notice returns a row with one sentence. */
export const notice = (text: string, ...actions: HTMLElement[]): HTMLElement =>
  element("p", "alert health", element("span", "", text), ...actions);

/** refusal returns a row with the reason, whom to ask, and all that the teacher has entered. */
export function refusal(texts: Texts, heading: string, form: SavedForm, ...actions: HTMLElement[]): HTMLElement {
  const lines = [form.fields["topic"], ...summarize(form.answers ?? [], texts.get("unsent.present"))];
  const input = lines.flatMap((line) => (line ? element("p", "", line) : []));
  return element(
    "div",
    "alert stack",
    element("strong", "", heading),
    element("p", "", form.refusal ?? "", " ", texts.get("unsent.ask")),
    ...(input.length > 0 ? [element("div", "card", ...input)] : []),
    element("p", "acts", ...actions),
  );
}
