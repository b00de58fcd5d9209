import { optional } from "./optional";

/** copy selects the text of an element and copies it. It calls done only if the browser has allowed the copy. */
export function copy(element: Element, done: () => void): void {
  getSelection()?.selectAllChildren(element);
  if (isSecureContext) void optional(() => navigator.clipboard.writeText(element.textContent).then(done));
}
