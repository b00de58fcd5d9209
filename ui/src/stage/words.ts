import type { Texts } from "../lib/texts";

/** Words formats the texts and figures of the page in its language. */
export class Words {
  constructor(private readonly texts: Texts, private readonly lang: string) {}

  readonly text = (key: string, ...values: Array<string | number>): string =>
    this.texts.get(key, ...values.map((value) => (typeof value === "number" ? this.number(value) : value)));

  readonly count = (key: string, n: number, ...values: string[]): string => this.texts.count(key, n, this.number(n), ...values);

  /** byCount returns a text about some names, which replace {0}. Its verb agrees with their number. */
  byCount(key: string, names: string[]): string {
    return this.texts.count(key, names.length, this.list(names));
  }

  number(n: number, digits = 0): string {
    return n.toLocaleString(this.lang, { minimumFractionDigits: digits, maximumFractionDigits: digits });
  }

  /** spelled returns a small number as a word. */
  spelled(n: number): string {
    return this.text("stage.numbers").split(" ")[n - 1] ?? this.number(n);
  }

  /** list returns "n1, n2 and n3". */
  list(names: string[]): string {
    return names.length < 2 ? names.join("") : this.text("stage.and", names.slice(0, -1).join(", "), names[names.length - 1] ?? "");
  }

  /** span returns the figure and the unit of a duration: 84 ms, 14.2 s, 3 min, 5 h. */
  span(ms: number): [figure: string, unit: string] {
    const rounded = Math.max(0, Math.round(ms));
    if (rounded < 1000) return [this.number(rounded), "ms"];
    if (rounded < 120_000) return [this.number(ms / 1000, 1), this.text("stage.seconds")];
    if (rounded < 7_200_000) return [this.number(ms / 60_000), this.text("stage.minutes")];
    return [this.number(ms / 3_600_000), this.text("stage.hours")];
  }

  duration(ms: number): string {
    return this.span(ms).join(" ");
  }

  /** age is duration in whole seconds at least, for a figure that keeps counting. */
  age(ms: number): string {
    return ms < 120_000 ? `${this.number(Math.max(0, Math.floor(ms / 1000)))} ${this.text("stage.seconds")}` : this.duration(ms);
  }
}

export const capital = (text: string): string => text.charAt(0).toUpperCase() + text.slice(1);
