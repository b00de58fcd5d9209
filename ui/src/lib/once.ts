// A form that is being submitted ignores further presses of its buttons.

export const isSent = (form: HTMLFormElement): boolean => form.hasAttribute("data-sent");

export function markSent(form: HTMLFormElement): void {
  form.dataset["sent"] = "true";
  form.querySelectorAll("button").forEach((button) => button.setAttribute("aria-busy", "true"));
}

export function unmarkSent(form: HTMLFormElement): void {
  form.removeAttribute("data-sent");
  form.querySelectorAll("button").forEach((button) => button.removeAttribute("aria-busy"));
}

/** submitOnce is a listener for the submit event. */
export function submitOnce(event: Event): void {
  const form = event.target as HTMLFormElement;
  if (isSent(form)) event.preventDefault();
  markSent(form);
}
