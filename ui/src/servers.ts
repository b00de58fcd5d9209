// The button that copies the token for a new server. Without HTTPS a page has no clipboard, so it only selects it.
import { optional } from "./lib/optional";

const button = document.querySelector<HTMLButtonElement>("#copy");
const token = document.querySelector("#token");

if (button && token) {
  button.addEventListener("click", () => {
    getSelection()?.selectAllChildren(token);
    if (!isSecureContext) return;
    const copied = button.dataset["copied"] ?? "";
    optional(() => navigator.clipboard.writeText(token.textContent).then(() => (button.textContent = copied)));
  });
}
