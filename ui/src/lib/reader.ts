// Connects a card reader to a page. Most readers type like a keyboard. On Android, some only fill the focused field.
import { type Habits, noHabits, type Scan, Scanner } from "./scanner";
import { recall, remember } from "./storage";

const afterScan = 700; // milliseconds in which a further Enter or Tab is the reader's

/** isPlausible reports whether a text may be on a card: up to 64 letters, digits and punctuation marks of ASCII. */
export const isPlausible = (text: string): boolean => /^[ -~]{3,64}$/.test(text);

/**
 * onScan calls read with each scan, wherever the focus is. It collects the keys in field. If field is in a form, a
 * person can also type there, and use Enter and Tab between scans. Otherwise Enter and Tab never press a button. onScan
 * returns a function that ends the current scan at once.
 */
export function onScan(field: HTMLInputElement, read: (scan: Scan) => void): () => void {
  const scanner = new Scanner({ ...noHabits(), ...recall<Habits>("reader") }, performance.now());
  let timer = 0;
  let activeAt = -Infinity; // the last key of a scan
  let keyAt: number | undefined; // of the key whose character is about to reach the field

  /** end passes the collected text to read. byKey is true after Enter or Tab, and false after a pause. */
  const end = (byKey: boolean): void => {
    clearTimeout(timer);
    if (!byKey && field.form && (scanner.isTyped() || field.value.length < 3)) return; // a person is typing
    const scans = scanner.end(byKey);
    field.value = "";
    scans.forEach(read);
    remember("reader", scanner.habits);
  };

  /** change records the field's new text, and ends the scan unless another key follows in time. */
  const change = (at: number): void => {
    activeAt = performance.now();
    scanner.change(field.value.trim(), at);
    clearTimeout(timer);
    if (field.value === "") end(true);
    else timer = setTimeout(end, scanner.patience(), false);
  };

  field.addEventListener("input", (event) => {
    change(keyAt ?? event.timeStamp);
    keyAt = undefined;
  });
  document.addEventListener("keydown", (event) => {
    if (document.activeElement?.closest("#sign-in-again")) return; // The user is typing a password.
    const isScanning = !field.form || field.value !== "" || performance.now() - activeAt < afterScan;
    const { key = "" } = event;
    keyAt = undefined;
    if (key === "Enter" || key === "Tab" || (event.ctrlKey && /^[jm]$/.test(key))) { // also LF and CR as control keys
      // Between scans, these keys keep their usual effect, except Enter in the field.
      if (!isScanning && (key !== "Enter" || event.target !== field)) return;
      event.preventDefault();
      end(true);
    } else if (key.length === 1 && !event.ctrlKey && !event.metaKey && (key !== " " || isScanning)) {
      // The key is a character. In a form's field, the browser inserts it, and the input event follows. Elsewhere this
      // listener appends it to the field.
      if (field.form && event.target === field) {
        keyAt = event.timeStamp;
        return;
      }
      event.preventDefault();
      if (event.repeat) return;
      field.value += key;
      change(event.timeStamp);
    }
  }, true);

  // Keep the focus in the field, except while the user selects text.
  const focus = (): void => field.focus({ preventScroll: true });
  document.addEventListener("click", () => setTimeout(() => getSelection()?.type === "Range" || focus()));
  addEventListener("focus", focus);
  focus();
  return () => end(true);
}
