// A teacher copies each pupil's days of sickness, leave and absence from a paper register into a form. This module
// shows the sum of each column while she types.
import { Texts } from "./texts";

/** sumOf adds the whole numbers among some typed texts. The server reports the other texts. */
export function sumOf(typed: string[]): number {
  return typed.filter((text) => /^\s*\d+\s*$/.test(text)).reduce((sum, text) => sum + Number(text), 0);
}

/** showSums keeps the sum of each column of a form in an element, so that a teacher can compare it with the paper. */
export function showSums(output: HTMLElement): void {
  const form = output.closest("form") as HTMLFormElement;
  const texts = new Texts(output.dataset["texts"] ?? "{}");
  const column = (code: string): number => {
    const fields = [...form.querySelectorAll<HTMLInputElement>(`[data-code="${code}"]`)];
    return sumOf(fields.map((field) => field.value));
  };
  const show = (): void => {
    output.textContent = [
      texts.get("tallied.sick", column("sick")),
      texts.get("tallied.excused", column("excused")),
      texts.get("tallied.absent", column("absent")),
    ].join(" · ");
  };
  form.addEventListener("input", show);
  addEventListener("pageshow", show); // The browser may have restored the fields.
  show();
}
