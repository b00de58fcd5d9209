import { confirmed } from "./confirmedforms";
import { unsent } from "./unsent";

/** loadFormsIfAny loads the script of the roll calls if this phone keeps a form of the page's user. */
export function loadFormsIfAny(): void {
  const { user = "", script } = document.querySelector<HTMLElement>("#unsent")?.dataset ?? {};
  if (confirmed(user).length + unsent(user).size === 0) return;
  document.head.append(Object.assign(document.createElement("script"), { type: "module", src: script }));
}
