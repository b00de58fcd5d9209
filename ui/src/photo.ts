// The page that adds the photo of a letter, such as a doctor's, to a stored entry of leave.
import { Picker } from "./lib/photo";

const form = document.querySelector("[data-photo-form]") as HTMLFormElement;
const button = form.querySelector("button.main") as HTMLButtonElement;
const picker = new Picker(form.querySelector("[data-photo]") as HTMLElement);

async function send(): Promise<void> {
  if (!picker.photo) picker.say(picker.texts.get("photo.js.missing"), true);
  button.disabled = true;
  const photo = await picker.photo;
  const reply = photo && (await picker.send(photo, form.getAttribute("action") ?? ""));
  if (reply) location.replace(reply.url.href);
  else button.disabled = false;
}

form.addEventListener("submit", (event) => {
  event.preventDefault();
  void send();
});
