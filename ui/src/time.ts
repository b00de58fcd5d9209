// The forms that the page of the school's time shows in its sheet.
import { keepCutOff } from "./lib/hours";

const part = document.querySelector<HTMLElement>(".sheet [data-poll]");
part?.addEventListener("hadir:shown", () => {
  part.dataset["poll"] = ""; // A refresh would replace what the user has typed.
  part.querySelectorAll<HTMLInputElement>('input[name$="absent_from"]').forEach(keepCutOff);
});
