// The list of people: filters that apply at once, a box that ticks all, and a bar that appears with the first tick.
const list = document.querySelector<HTMLFormElement>("#listing");

document.querySelectorAll<HTMLSelectElement>(".sieve select").forEach((select) => {
  select.addEventListener("change", () => select.form?.submit());
});

if (list) {
  const boxes = [...list.querySelectorAll<HTMLInputElement>("tbody input")];
  const all = list.querySelector("#all") as HTMLInputElement;
  const bar = list.querySelector(".chosen") as HTMLElement;
  const count = bar.querySelector("strong") as HTMLElement;

  const show = (): void => {
    const ticked = boxes.filter((box) => box.checked).length;
    for (const box of boxes) box.closest("tr")?.classList.toggle("ticked", box.checked);
    all.checked = ticked === boxes.length;
    all.indeterminate = ticked > 0 && !all.checked;
    bar.hidden = ticked === 0;
    count.textContent = (count.dataset["text"] ?? "").replace("#", String(ticked));
  };
  const tickAll = (isTicked: boolean): void => {
    for (const box of boxes) box.checked = isTicked;
    show();
  };

  all.addEventListener("change", () => tickAll(all.checked));
  bar.querySelector('[type="button"]')?.addEventListener("click", () => tickAll(false));
  list.addEventListener("change", show);
  addEventListener("pageshow", show); // The browser restores the ticks after the script has run.
  list.classList.add("scripted");
  show();
}
