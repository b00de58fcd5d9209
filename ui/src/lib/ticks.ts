// Handles two buttons of a roll call or a lesson without a request: "all are present", and "whole class", which brings
// back the pupils whom a lesson had left out. A seat is a pupil's row, and its tick is the checkbox "present".

const tickOf = (seat: Element): HTMLInputElement => seat.querySelector(".here") as HTMLInputElement;

/**
 * markOf returns the hidden checkbox all.ID of a row, and creates it if necessary. It is checked in two cases. First,
 * "all are present" has set the tick. The server then keeps any entry that the form has not shown, such as a
 * colleague's "sick". Second, the teacher has removed the tick. The server then treats the row as answered.
 */
function markOf(seat: Element): HTMLInputElement {
  const name = tickOf(seat).name.replace("pick", "all");
  const sent = seat.querySelector(`[name="${name}"]`);
  if (sent?.matches("[type=checkbox]")) return sent as HTMLInputElement;
  sent?.remove();
  return seat.appendChild(Object.assign(document.createElement("input"), { type: "checkbox", name, hidden: true, checked: sent !== null }));
}

/**
 * restoreClass does what the server does for "whole class": each pupil who was left out (not_part) gets the reason
 * "absent". The button's value lists the ids of the pupils who are marked present instead.
 */
function restoreClass(form: HTMLFormElement, button: HTMLButtonElement): void {
  for (const reason of form.querySelectorAll("[value=not_part]:checked")) {
    const seat = reason.closest(".seat") as HTMLElement;
    (seat.querySelector("[value=absent]") as HTMLInputElement).checked = true;
    tickOf(seat).checked ||= button.value.split(" ").includes(seat.id.replace("seat-", ""));
  }
  button.parentElement?.remove();
}

/** watchTicks calls changed after either button. Until a roll is touched, "all are present" takes the place of "save". */
export function watchTicks(form: HTMLFormElement, changed: () => void): void {
  const isRoll = !form.matches(".lesson");
  const all = form.querySelector<HTMLButtonElement>("button[name=all]");
  const heading = all?.parentElement;

  // begin ends the untouched state, and moves "all are present" back above the rows.
  const begin = (): void => {
    form.classList.remove("untouched");
    if (!all || all.parentElement === heading) return;
    all.classList.remove("main");
    heading?.append(all);
  };
  if (all && isRoll && form.matches(".untouched")) {
    all.classList.add("main");
    const save = form.querySelector(".save") as HTMLElement;
    save.before(all);
    save.addEventListener("click", (event) => event.detail > 1 && event.preventDefault()); // A double tap is meant for "all".
  }
  if (isRoll) form.querySelectorAll(".seat").forEach(markOf);

  form.addEventListener("hadir:restored", begin);
  form.addEventListener("input", ({ target }) => {
    begin();
    const seat = (target as Element).closest(".seat");
    if (isRoll && seat && target === tickOf(seat)) markOf(seat).checked = !tickOf(seat).checked;
  });

  form.querySelector("[name=whole]")?.addEventListener("click", (event) => {
    event.preventDefault();
    restoreClass(form, event.currentTarget as HTMLButtonElement);
    changed();
  });
  all?.addEventListener("click", (event) => {
    event.preventDefault();
    for (const seat of form.querySelectorAll("[data-unknown]")) {
      // A row keeps a reason that the teacher has chosen, such as "sick". "absent" is only the default, and so is
      // "away" after a check-in from outside the school.
      const preset = seat.matches("[data-remote]") ? "[value=away]:checked" : "[value=absent]:checked";
      if (tickOf(seat).checked || !seat.querySelector(preset)) continue;
      tickOf(seat).checked = true;
      if (isRoll) markOf(seat).checked = true;
    }
    begin();
    all.hidden = isRoll;
    form.classList.add("started");
    changed();
  });
}
