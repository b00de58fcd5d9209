import { confirmedName, openCopies, unsentName } from "./formdisk";
import { recall } from "./storage";

/**
 * loadFormsIfAny loads roll.ts, which sends roll calls and lessons, if this phone stores such a form. After a crash,
 * the form may be only in IndexedDB. A page with staff.ts has that module already, and names no script.
 */
export function loadFormsIfAny(): void {
  const src = document.querySelector<HTMLMetaElement>("[name=form-script]")?.content;
  if (!src) return;

  // A browser runs a module once, however often it is added.
  const load = (): void => document.head.append(Object.assign(document.createElement("script"), { type: "module", src }));
  for (const name of [unsentName, confirmedName]) {
    if (Object.values(recall(name)).flat().length > 0) load();
    else openCopies(name)("readonly", (store) => store.count()).then((count) => count > 0 && load(), console.warn);
  }
}
