// Reads the fields of a form, and fills them in again.

/** Fields has the values of a form by name. A box without a tick has null. */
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

export const encode = (fields: Fields): URLSearchParams =>
  new URLSearchParams(Object.entries(fields).filter(([, value]) => value !== null) as string[][]);
