// A form with many long selects lists their options once, in the template "options". See ui.Selects.

/** complete adds the missing options to a short select, and keeps its choice. data-short is the value that it never offers. */
function complete(select: HTMLSelectElement, options: DocumentFragment): void {
  const { value } = select;
  const own = new Map([...select.options].map((option) => [option.value, option]));
  for (const option of options.querySelectorAll("option")) {
    if (option.value !== select.dataset["short"]) select.append(own.get(option.value) ?? option.cloneNode(true));
  }
  select.value = value;
  delete select.dataset["short"];
}

/** completeSelects completes each short select just before the browser opens it. */
export function completeSelects(): void {
  const options = document.querySelector<HTMLTemplateElement>("template#options")?.content;
  if (!options) return;
  for (const type of ["pointerdown", "focusin"]) {
    document.addEventListener(type, ({ target }) => {
      if (target instanceof HTMLSelectElement && target.hasAttribute("data-short")) complete(target, options);
    });
  }
}
