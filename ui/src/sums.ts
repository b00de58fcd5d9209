// The form for the totals of a paper register.
import { showSums } from "./lib/sums";

document.querySelectorAll<HTMLElement>("[data-sums]").forEach(showSums);
