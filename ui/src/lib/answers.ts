// The readable copy of a form, for a teacher whose form no server accepts.

/** Answer is one row. A pupil who is present has no reason. */
export type Answer = [id: string, name: string, reason?: string];

/** readAnswers returns the rows of a form that have a tick or a reason. */
export function readAnswers(form: ParentNode): Answer[] {
  return [...form.querySelectorAll(".seat")].flatMap((seat): Answer[] => {
    const id = seat.id.replace("seat-", "");
    const name = seat.querySelector("strong")?.textContent ?? "";
    if (seat.querySelector(".here:checked")) return [[id, name]];
    const reason = seat.querySelector(".reasons :checked + span")?.lastChild?.textContent;
    return reason ? [[id, name, reason.trim()]] : [];
  });
}

/** namesWith returns the pupils who have a reason, or without one those who are present. */
export const namesWith = (answers: Answer[], reason?: string): string[] =>
  answers.filter((answer) => answer[2] === reason).map(([, name]) => name);

/** summarize returns a line of names for each reason. */
export function summarize(answers: Answer[]): string[] {
  const reasons = new Set(answers.flatMap(([, , reason]) => reason ?? []));
  return [...reasons].map((reason) => `${reason}: ${namesWith(answers, reason).join(", ")}`);
}
