// The wall display shows today's attendance, with one cell for each pupil. Its clock keeps running without a
// connection, and its cells shrink until all classes fit.
import { pageClock } from "./lib/clock";
import { onResume, Paired, refreshInterval } from "./lib/paired";

const maxAge = 4500; // of the counts, before they turn grey
const maxCell = 64; // pixels
const minCell = 6;

const wall = document.querySelector("main") as HTMLElement;
const time = wall.querySelector("time") as HTMLElement;
const classes = wall.querySelector("ul") as HTMLElement;
let clock = pageClock();
let shownAt = clock.now();
let fitted = ""; // the screen, the warning and the classes that the cells were fitted to

/** fit sets the largest size of the cells at which all classes are visible. */
function fit(): void {
  const counts = [...classes.querySelectorAll(".cells")].map((cells) => cells.childElementCount);
  const sizes = [innerWidth, innerHeight, wall.querySelector(".incomplete")?.textContent, ...counts].join();
  if (sizes === fitted) return;
  fitted = sizes;
  for (let size = maxCell; size >= minCell; size--) {
    wall.style.setProperty("--fit", `${size}px`);
    if (classes.scrollHeight <= classes.clientHeight) return;
  }
}

wall.addEventListener("hadir:shown", () => {
  clock = pageClock();
  shownAt = clock.now();
  wall.toggleAttribute("data-old", false);
  fit();
});
addEventListener("resize", fit);
fit();

setInterval(() => {
  time.textContent = clock.short(clock.now());
  if (clock.now() - shownAt > maxAge) wall.toggleAttribute("data-old", true);
}, 500);

// lib/poll.ts refreshes the counts. This separate request only checks the certificate, and reloads after an upgrade.
const screen = new Paired("wall", {});
void onResume(() => screen.refresh());
setInterval(() => void screen.refresh(), refreshInterval);
