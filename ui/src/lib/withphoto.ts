// The leave sheet is the form in which a user enters a sick or leave note. With a photo, one press of its button sends
// two requests: first the note, and then the photo. If the photo fails, the note is already stored, and the button
// offers to retry or to skip the photo. Without a photo, the browser submits the form as usual.
//
// The receipt is the URL of the success page for the stored note. Its parameter "photo" is the path for the upload.
import { Picker, type Reply, post } from "./photo";

/** sendWithPhoto adds the photo to the form of a sheet. root is the template photopicker. */
export function sendWithPhoto(form: HTMLFormElement, root: HTMLElement): void {
  const button = form.querySelector("button.main") as HTMLButtonElement;
  const picker = new Picker(root, () => receipt && offerRetry());
  let receipt: URL | undefined; // the page of the stored note

  function offerRetry(): void {
    button.textContent = picker.photo ? picker.texts.get("photo.js.again") : picker.texts.get("photo.js.skip");
  }

  /** sendNote returns the receipt. After a refusal or a question it shows that here, so that the photo stays chosen. */
  async function sendNote(): Promise<URL | undefined> {
    const fields = new URLSearchParams([...new FormData(form)].map(([name, value]) => [name, String(value)]));
    const reply = await post(form.getAttribute("action") ?? "", fields);
    if (reply?.isDone) return reply.url;
    if (reply) showRefusal(reply);
    else picker.say(picker.texts.get("photo.js.offline"), true);
    return undefined;
  }

  function showRefusal({ page }: Reply): void {
    const key = page.querySelector<HTMLInputElement>('.leavesheet [name="key"]');
    const reasons = [...page.querySelectorAll(".leavesheet .problem, .leavesheet .wrong")].map((e) => e.textContent?.trim());
    const question = page.querySelector("#leave-overlap");
    if (!key || (reasons.length === 0 && !question)) return form.submit(); // The server has another page, such as the sign-in.
    // The next attempt uses the idempotency key from the server's reply.
    (form.elements.namedItem("key") as HTMLInputElement).value = key.value;
    form.querySelector("#leave-overlap")?.remove();
    if (question) button.before(question);
    question?.querySelector("input")?.focus();
    picker.say(reasons.join(" "), true);
  }

  /** keepOnlyPhoto hides the fields of the stored note, and makes closing the sheet lead to its receipt. */
  function keepOnlyPhoto(to: URL): void {
    for (const child of [...form.children]) if (child !== root && child !== button) child.remove();
    for (const link of document.querySelectorAll<HTMLAnchorElement>(".scrim, .leavesheet > .lead a")) link.href = to.href;
    document.querySelector("#departure")?.remove();
  }

  async function send(): Promise<void> {
    const photo = await picker.photo;
    if (!receipt && !photo) return; // The picker says that the file is no photo.
    receipt ??= await sendNote();
    if (!receipt) return;
    keepOnlyPhoto(receipt);
    if (!photo) return location.replace(receipt.href);

    const path = receipt.searchParams.get("photo");
    if (!path) picker.say(picker.texts.get("photo.refused", picker.texts.get("photo.js.untaken")), true);
    if (!path || !(await picker.send(photo, `${path}?photo=sheet`))) return offerRetry();
    receipt.searchParams.set("photo", "added");
    location.replace(receipt.href);
  }

  // Other listeners on the form write the note's days on the button. Once the note is stored, the button is about the
  // photo, so events from the photo field must not reach them.
  for (const type of ["input", "change"]) root.addEventListener(type, (event) => receipt && event.stopPropagation());

  // This listener captures the event on the parent, so it runs before the form's own listeners, which would mark the
  // form as sent.
  form.parentElement?.addEventListener("submit", (event) => {
    if (event.target !== form || (!picker.photo && !receipt)) return;
    event.preventDefault();
    event.stopPropagation();
    button.disabled = true;
    void send().finally(() => (button.disabled = false));
  }, true);
}
