// A click on a link with data-sheet opens a dialog instead of leaving the page. The dialog's content comes from the URL
// in that attribute.

export function sheet(dialog: HTMLDialogElement): void {
  if (!dialog.showModal) return; // an old browser follows the link
  const title = dialog.querySelector("a") as HTMLAnchorElement;
  const part = dialog.querySelector("[data-poll]") as HTMLElement;
  document.addEventListener("click", (event) => {
    if (event.target === dialog) return dialog.close(); // its backdrop
    const link = (event.target as Element).closest<HTMLAnchorElement>("a[data-sheet]");
    if (!link || event.ctrlKey || event.metaKey || event.shiftKey) return;
    event.preventDefault();
    title.href = link.href;
    title.textContent = link.dataset["title"] ?? "";
    part.textContent = "";
    part.dataset["poll"] = link.dataset["sheet"];
    if (!dialog.open) dialog.showModal(); // The link may be in the dialog.
    document.dispatchEvent(new CustomEvent("hadir:refresh"));
  });
  dialog.addEventListener("close", () => {
    if (!dialog.open) part.dataset["poll"] = ""; // the event may come after the next click
  });
}
