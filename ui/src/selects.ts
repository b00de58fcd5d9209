// A form with many long selects lists their options once, in the template "options". See ui.Selects.

/** complete adds the missing options to a short select, and keeps its choice. data-short is the value that it never offers. */
function complete(select: HTMLSelectElement, all: DocumentFragment): void {
  const { value } = select;
  const own = new Map([...select.options].map((option) => [option.value, option]));
  for (const option of all.querySelectorAll("option")) {
    if (option.value !== select.dataset["short"]) select.append(own.get(option.value) ?? option.cloneNode(true));
  }
  select.value = value;
  delete select.dataset["short"];
}

// A short select is completed just before the browser opens it.
const options = document.querySelector<HTMLTemplateElement>("template#options")?.content;
for (const type of ["pointerdown", "focusin"]) {
  document.addEventListener(type, ({ target }) => {
    if (options && target instanceof HTMLSelectElement && target.hasAttribute("data-short")) complete(target, options);
  });
}

export {};
