// Summarizes a roll call or a lesson in words. If the server refuses a form, the teacher can still read what she
// entered, such as "Sick: Ayu, Budi".

/** Answer is the row of one pupil. reason is why the pupil is absent; a pupil who is present has none. */
export type Answer = [id: string, name: string, reason?: string];

/** readAnswers returns the rows (class "seat") in which the pupil is marked present, or a reason is chosen. */
export function readAnswers(form: ParentNode): Answer[] {
  return [...form.querySelectorAll(".seat")].flatMap((seat): Answer[] => {
    const id = seat.id.replace("seat-", "");
    const name = seat.querySelector("strong")?.textContent ?? "";
    if (seat.querySelector(".here:checked")) return [[id, name]];
    const reason = seat.querySelector(".reasons :checked + span")?.lastChild?.textContent;
    return reason ? [[id, name, reason.trim()]] : [];
  });
}

/**
 * namesWith returns the names of the pupils with the given reason. If reason is omitted, it returns those who are
 * present.
 */
export const namesWith = (answers: Answer[], reason?: string): string[] =>
  answers.filter((answer) => answer[2] === reason).map(([, name]) => name);

/** summarize returns a line of names for each reason. */
export function summarize(answers: Answer[]): string[] {
  const reasons = new Set(answers.flatMap(([, , reason]) => reason ?? []));
  return [...reasons].map((reason) => `${reason}: ${namesWith(answers, reason).join(", ")}`);
}
