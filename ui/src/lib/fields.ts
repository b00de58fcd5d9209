// Reads the fields of a form, compares them, and fills them in again.

/**
 * Fields contains the values of a form by name. An unchecked box has null. In a roll call, the row of a pupil has the
 * fields pick.ID (present), why.ID (the reason for an absence) and was.ID (the answer that was stored before).
 */
export type Fields = Record<string, string | null>;

type Control = HTMLInputElement | HTMLSelectElement;

const controlsOf = (form: HTMLFormElement): Control[] => [...form.querySelectorAll<Control>("input[name], select[name]")];

export function read(form: HTMLFormElement): Fields {
  const data = new FormData(form);
  return Object.fromEntries(controlsOf(form).map(({ name }) => [name, data.get(name) as string | null]));
}

/** restore fills a form. The row of a pupil who has joined the class since stays as it is. */
export function restore(form: HTMLFormElement, fields: Fields): void {
  for (const control of controlsOf(form)) {
    const value = fields[control.name];
    if (value === undefined) continue;
    if (control.type === "checkbox" || (control.type === "radio" && value !== null)) {
      (control as HTMLInputElement).checked = control.value === value;
    } else if (control.type !== "radio" && control.value !== value) {
      control.value = value ?? "";
      control.closest("details")?.setAttribute("open", "");
    }
  }
}

/** answerIn returns the answer in the row of a pupil. */
export function answerIn(fields: Fields, id: string): string {
  const [tick, reason] = ["pick", "why"].map((field) => fields[`${field}.${id}`]);
  return tick ? "present" : (reason ?? "");
}

/**
 * changeTimes returns the fields changed_ID, which contain the time at which each row of an unsent lesson was last
 * edited. A row whose answer differs between before and after gets now. The others keep their times.
 */
export function changeTimes(before: Fields, after: Fields, now: number): Fields {
  const times: Fields = {};
  for (const name of Object.keys(after).filter((name) => name.startsWith("was."))) {
    const id = name.slice("was.".length);
    const time = answerIn(after, id) === answerIn(before, id) ? before[`changed_${id}`] : String(now);
    if (time) times[`changed_${id}`] = time;
  }
  return times;
}

export const encode = (fields: Fields): URLSearchParams =>
  new URLSearchParams(Object.entries(fields).filter(([, value]) => value !== null) as string[][]);
