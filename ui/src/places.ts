// An administrator outlines the school's grounds by walking to each corner, and pressing a button there. This script
// adds the phone's location to the form's list of corners.
import { type Place, watch } from "./lib/place";
import { Texts } from "./lib/texts";

const maxAccuracy = 30; // metres; a poorer point would move the edge of a yard too far

const button = document.querySelector("#here") as HTMLButtonElement;
const status = button.nextElementSibling as HTMLElement;
const corners = document.querySelector("#corners") as HTMLTextAreaElement;
const texts = new Texts(button.dataset["texts"] ?? "{}");

let watching: AbortController | undefined;

/** addPoint adds a location that is exact enough, or shows what it waits for. */
function addPoint(place: Place): void {
  if (place.state !== "found") {
    status.textContent = texts.get(place.state === "seeking" || place.why === "timeout" ? "here.seeking" : "here.failed");
  } else if (place.accuracy > maxAccuracy) {
    status.textContent = texts.get("here.poor", Math.round(place.accuracy));
  } else {
    watching?.abort();
    corners.value = `${corners.value.trim()}\n${place.latitude.toFixed(7)}, ${place.longitude.toFixed(7)}`.trim();
    status.textContent = texts.get("here.added", corners.value.split("\n").length, Math.round(place.accuracy));
  }
}

// Each press asks for a new fix: the last one may be from the previous corner.
button.addEventListener("click", () => {
  watching?.abort();
  watching = new AbortController();
  addPoint({ state: "seeking" });
  watch(addPoint, watching.signal);
});
button.hidden = false;
