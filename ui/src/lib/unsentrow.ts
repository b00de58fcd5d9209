// Builds the rows that tell a teacher about a roll call or a lesson that the server has not stored as she entered it.
import { namesWith, summarize } from "./answers";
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

/**
 * inputOf returns what the teacher has entered: the lesson's topic, and the pupils by reason of absence. The pupils who
 * are present are folded, because they would fill the screen.
 */
function inputOf(texts: Texts, { fields, answers = [] }: SavedForm): HTMLElement[] {
  const lines = [fields["topic"], ...summarize(answers)].flatMap((line) => (line ? element("p", "", line) : []));
  const present = namesWith(answers);
  if (present.length === 0) return lines;
  const summary = element("summary", "", texts.get("unsent.present", present.length));
  return [...lines, element("details", "", summary, present.join(", "))];
}

/** refusal returns a row with the reason, whom to ask, and all that the teacher has entered. */
export function refusal(texts: Texts, heading: string, form: SavedForm, ...actions: HTMLElement[]): HTMLElement {
  const input = inputOf(texts, form);
  return element(
    "div",
    "alert stack",
    element("strong", "", heading),
    element("p", "", form.refusal ?? "", " ", texts.get("unsent.ask")),
    ...(input.length > 0 ? [element("div", "card", ...input)] : []),
    element("p", "acts", ...actions),
  );
}
