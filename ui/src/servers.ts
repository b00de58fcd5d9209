// The button that copies the token for a new server. Without HTTPS a page has no clipboard, so it only selects it.
import { copy } from "./lib/clipboard";

const button = document.querySelector<HTMLButtonElement>("#copy");
const token = document.querySelector("#token");

if (button && token) {
  button.addEventListener("click", () => copy(token, () => (button.textContent = button.dataset["copied"] ?? "")));
}
