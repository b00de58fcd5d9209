// The script of the pages with a roll or a lesson, and of those that list the ones that are not sent.
import { refreshClasses } from "./lib/classes";
import { start } from "./lib/rollform";

const user = document.querySelector<HTMLElement>("#unsent")?.dataset["user"] ?? "";
const now = document.querySelector<HTMLElement>(".printed time")?.dataset["now"];

// The time of the page is from its response, and this script may have come seconds later.
const [response] = performance.getEntriesByType("navigation") as PerformanceNavigationTiming[];
const receivedAt = Date.now() - Math.round(performance.now() - (response?.responseStart ?? 0));

start({ user, ahead: now ? Number(now) - receivedAt : 0 });
refreshClasses().catch((error: unknown) => console.warn("cannot keep the classes on this phone", error));
