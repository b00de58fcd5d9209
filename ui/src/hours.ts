// The forms for school hours.
import { keepCutOff } from "./lib/hours";

document.querySelectorAll<HTMLInputElement>('input[name$="absent_from"]').forEach(keepCutOff);
