// Keeps the input of a form through a reload. A phone may end the browser while its camera is open, and then loads the
// page again. The draft is stored in the tab's history entry, which the browser restores, and no other page can read.
import { type Fields, read, restore } from "./fields";
import { optional } from "./optional";

interface Draft {
  viewer: string; // the user who has typed it
  fields: Fields;
}

const viewer = (): string => document.body.dataset["viewer"] ?? "";
const store = (draft: Draft | null): void => optional(() => history.replaceState({ draft }, ""));

/** dropDraft removes the draft, so that Back opens a fresh form. */
export const dropDraft = (): void => store(null);

/** keepDraft fills a form from the draft, and saves each later change until the form is submitted. */
export function keepDraft(form: HTMLFormElement): void {
  const draft = (history.state as { draft?: Draft | null } | null)?.draft;
  if (draft?.viewer === viewer()) restore(form, draft.fields);

  const save = (): void => {
    const fields = read(form);
    // The server sets the hidden fields anew, such as the idempotency key.
    for (const { name } of form.querySelectorAll<HTMLInputElement>("[type=hidden], :disabled")) delete fields[name];
    store({ viewer: viewer(), fields });
  };
  // These listeners run after those of the form, which may change further fields.
  for (const type of ["input", "change"]) addEventListener(type, ({ target }) => form.contains(target as Node) && save());
  addEventListener("submit", dropDraft, true);
}
