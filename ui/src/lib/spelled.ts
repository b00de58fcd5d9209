// Writes the days of a form in words. A day is a date such as 2027-01-27, so days sort as text.
import type { Texts } from "./texts";

/** A Run is a first and a last day. */
export type Run = [string, string];

const dayAfter = (day: string): string => new Date(Date.parse(day) + 86_400_000).toISOString().slice(0, 10);

/** runsOf returns the runs of consecutive days, ascending. */
export function runsOf(days: string[]): Run[] {
  const runs: Run[] = [];
  for (const day of [...new Set(days)].sort()) {
    const last = runs[runs.length - 1];
    if (last && dayAfter(last[1]) === day) last[1] = day;
    else runs.push([day, day]);
  }
  return runs;
}

/** spell returns runs such as "22 Jan, 27–28 Jan". A day of another year than today has its year, so a typo shows. */
export function spell(runs: Run[], today: string, texts: Texts): string {
  const write = (day: string): string => {
    const [year = "", month, date] = day.split("-");
    const name = texts.get(`monthname.${Number(month)}`).slice(0, 3);
    return today.startsWith(year) ? texts.get("format.day", Number(date), name) : texts.get("format.date", Number(date), name, year);
  };
  const writeRun = ([first, last]: Run): string => {
    if (first === last) return write(first);
    return first.slice(0, 7) === last.slice(0, 7) ? `${Number(first.slice(8))}–${write(last)}` : `${write(first)} – ${write(last)}`;
  };
  return runs.map(writeRun).join(", ");
}
