// The School time page opens its forms in a dialog. This script sets up each form when it has loaded.
import { keepCutOff } from "./lib/hours";

const part = document.querySelector<HTMLElement>(".sheet [data-poll]");
part?.addEventListener("hadir:shown", () => {
  part.dataset["poll"] = ""; // A refresh would replace what the user has typed.
  part.querySelectorAll<HTMLInputElement>('input[name$="absent_from"]').forEach(keepCutOff);
});
