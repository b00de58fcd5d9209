const day = 24 * 60;

const minutesOf = (time: string): number => (/^\d\d:\d\d$/.test(time) ? Number(time.slice(0, 2)) * 60 + Number(time.slice(3)) : NaN);
const twoDigits = (n: number): string => String(n).padStart(2, "0");

/** after returns the minutes from one time on a clock to the next other one; NaN unless both are times. */
export const after = (from: string, to: string): number => (minutesOf(to) - minutesOf(from) + day) % day;

/** cutOff returns the time that is some minutes after a start, and at most the end if there is one. */
export function cutOff(start: string, minutes: number, end: string): string | undefined {
  const at = (minutesOf(start) + Math.min(minutes, after(start, end) || day)) % day;
  return Number.isNaN(at) ? undefined : `${twoDigits(Math.floor(at / 60))}:${twoDigits(at % 60)}`;
}

/** keepCutOff moves the time "absent from" of a form with the start, at the distance that it was last given. */
export function keepCutOff(absent: HTMLInputElement): void {
  const field = (name: string) => absent.form?.querySelector<HTMLInputElement>(`[name="${name}"]`);
  const start = field("start");
  const end = field("end");
  if (!start) return;
  const usual = 60;
  let minutes = absent.hasAttribute("aria-invalid") ? usual : after(start.value, absent.value);
  absent.addEventListener("input", () => (minutes = after(start.value, absent.value)));
  for (const changed of [start, end]) {
    changed?.addEventListener("input", () => (absent.value = cutOff(start.value, minutes, end?.value ?? "") ?? absent.value));
  }
}
