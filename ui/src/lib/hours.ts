// The form for school hours has a start, a tolerance in minutes before an arrival is late, and a cut-off ("absent
// from"). This module moves the cut-off while the user types: if the start changes from 07:00 to 07:30, a cut-off of
// 08:00 becomes 08:30. school/facts/cutoff.go has the same rule.
const day = 24 * 60;
const usual = 60; // minutes from the start to the cut-off

/** minutesOf parses a time as the server does: 07:30, 7.30, 7,30 or 730, but not the ambiguous 1.30. It returns NaN for other texts. */
function minutesOf(time: string): number {
  const [, hour, minute] = /^\s*([06-9]|[01]\d|2[0-4])[:.,]?([0-5]\d)\s*$/.exec(time) ?? [];
  return Number(hour) * 60 + Number(minute);
}

const twoDigits = (n: number): string => String(n).padStart(2, "0");

/**
 * after returns the minutes from one time of day to another, across midnight if necessary; NaN unless both are times.
 */
export const after = (from: string, to: string): number => (minutesOf(to) - minutesOf(from) + day) % day;

/**
 * cutOff returns the time from which a person is absent: the given minutes after start. It is moved if necessary, so
 * that it lies after the tolerance, and no later than end. For example, 07:00 and 60 minutes give 08:00.
 */
export function cutOff(start: string, minutes: number, tolerance: number, end: string): string | undefined {
  const distance = minutes <= tolerance ? Math.max(usual, tolerance + 1) : minutes;
  const at = (minutesOf(start) + Math.min(distance, after(start, end) || day)) % day;
  return Number.isNaN(at) ? undefined : `${twoDigits(Math.floor(at / 60))}:${twoDigits(at % 60)}`;
}

/** keepCutOff moves the time "absent from" of a session with its start, until the user types that time. */
export function keepCutOff(absent: HTMLInputElement): void {
  const prefix = absent.name.slice(0, -"absent_from".length);
  const field = (name: string) => absent.form?.querySelector<HTMLInputElement>(`[name="${prefix}${name}"]`);
  const [start, tolerance, end] = ["start", "tolerance", "end"].map(field);
  if (!start) return;
  field("shown")?.remove(); // Otherwise the server would move a time that the user has typed back.

  // minutes is the distance from the start to the cut-off. NaN stops the moving, once the user has typed a cut-off.
  let minutes = absent.hasAttribute("aria-invalid") ? usual : after(start.value, absent.value);
  absent.addEventListener("input", () => (minutes = NaN));
  const move = (): void => {
    absent.value = cutOff(start.value, minutes, Number(tolerance?.value), end?.value ?? "") ?? absent.value;
  };
  for (const changed of [start, tolerance, end]) changed?.addEventListener("input", move);
}
