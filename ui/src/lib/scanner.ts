// A card reader types a card's number like a keyboard. This module splits the keys into scans. Times are in
// milliseconds.
//
// A scan can be cut in two, or lose its first keys, and the remaining digits may be the number of another person's
// card. For example, a reader that usually types ten digits and Enter delivers only seven digits, without Enter. A text
// is therefore "whole" only if its timing and its length fit the reader's earlier scans. Otherwise it is "broken", and
// the card must be scanned again. A doubtful text is accepted when it is read twice in a row.

const pause = 200; // ends a piece of a scan; slow readers get more
const longPause = 700; // ends a scan that may be incomplete
const maxPace = 160; // median time between two keys of a reader; a person is slower
const tailTime = 3000; // how long after a text without Enter or Tab its rest may still arrive
const startTime = 150; // how long after the page has loaded the first keys of a scan may be missing
const minLength = 3;
const minCardLength = 6; // of a piece that may be a card of its own
const steadyAfter = 5; // after this many scans of one length, a reader is assumed to add leading zeros

/** Habits describes the earlier scans of a reader. */
export interface Habits {
  lengths: number[]; // of its numbers
  scans: number;
  pads: boolean; // it has typed a leading zero
  endsWithKey: boolean; // its last scan ended with Enter or Tab
}

export const noHabits = (): Habits => ({ lengths: [], scans: 0, pads: false, endsWithKey: false });

/** Scan is whole, broken, or typed by a person. */
export interface Scan {
  text: string;
  kind: "whole" | "broken" | "typed";
}

const isNumber = (text: string): boolean => /^[\da-f,]+$/i.test(text);

/**
 * isShort reports whether a text looks like what is left of a longer number. A usual number has at least ten digits,
 * nine characters with a comma, or eight hexadecimal digits.
 */
function isShort(text: string): boolean {
  const isFourBytes = text.length === 8 && /[a-f]/i.test(text);
  return isNumber(text) && !isFourBytes && text.length < (text.includes(",") ? 9 : 10);
}

export class Scanner {
  private text = "";
  private times: number[] = []; // of each change of the text
  private lengths: number[] = []; // of the text after each change
  private refused = ""; // the last text, if it was broken
  // cut describes the last text: when it ended, if that was without Enter or Tab, and whether it was refused.
  private cut = { at: -Infinity, refused: false };

  constructor(readonly habits: Habits, private readonly startedAt: number) {}

  /** change records the text that has been typed since the last call to end. */
  change(text: string, at: number): void {
    this.text = text;
    this.times.push(at);
    this.lengths.push(text.length);
  }

  /** patience returns how long to wait for another key before the scan counts as ended. */
  patience(): number {
    const [first = "", ...others] = this.pieces();
    const repeats = others.length > 0 && first.length >= 8 && others.every((piece) => piece.length === first.length);
    const isUsual = this.knows(this.text) && !(isShort(this.text) && this.knowsLonger(this.text));
    // The short wait is enough if the text is several numbers of equal length, or has a usual length and this reader
    // sends no Enter.
    return repeats || (isUsual && !this.habits.endsWithKey) ? this.pause() : longPause;
  }

  /** isTyped reports whether the text has come at the pace of a person. */
  isTyped(): boolean {
    return this.pace() > maxPace;
  }

  /**
   * end returns the scans in the text, and starts a new text. byKey is true after Enter or Tab, and false after a
   * pause.
   */
  end(byKey: boolean): Scan[] {
    const scans = this.text === "" ? [] : this.judge(byKey);
    if (this.text !== "") {
      const refused = scans[0]?.kind !== "whole";
      this.refused = scans[0]?.kind === "broken" ? this.text : "";
      this.cut = { at: byKey ? -Infinity : (this.times.pop() ?? 0), refused };
    }
    for (const { text, kind } of scans) if (kind === "whole") this.learn(text, byKey);
    this.text = "";
    this.times = [];
    this.lengths = [];
    return scans;
  }

  /** judge splits the text into scans, and classifies each as whole, broken or typed. */
  private judge(byKey: boolean): Scan[] {
    const { text } = this;
    if (text.length < minLength && !byKey) return []; // a stray key
    if (this.isTyped()) return [{ text, kind: "typed" }];
    if (text.length < minLength) return [{ text, kind: "broken" }];

    // A text of an unknown length with pauses in it may be several cards from a reader that sends no Enter.
    const pieces = this.pieces();
    const mayBeSeveral = pieces.length > 1 && !this.knows(text);
    if (mayBeSeveral && !byKey && pieces.every((piece) => piece.length >= minCardLength)) {
      const isEven = pieces.length > 1 && pieces.every((piece) => piece.length >= 8 && piece.length === pieces[0]?.length);
      const areWhole = isEven || !pieces.some((piece) => this.doubts(piece, byKey));
      return areWhole ? pieces.map((piece) => ({ text: piece, kind: "whole" })) : [{ text, kind: "broken" }];
    }
    // A complete number is joined to other keys. As below, a text that repeats the last broken one is accepted.
    if (mayBeSeveral && pieces.some((piece) => this.knows(piece)) && text !== this.refused) return [{ text, kind: "broken" }];
    return [{ text, kind: text !== this.refused && this.doubts(text, byKey) ? "broken" : "whole" }];
  }

  /** doubts reports whether a text may be only the beginning (head) or the end (tail) of a card's number. */
  private doubts(text: string, byKey: boolean): boolean {
    if (!isNumber(text)) return false;
    const began = this.times[0] ?? 0;
    const known = this.knows(text);
    const longer = this.knowsLonger(text);
    const mayBeHead = !byKey && this.times.length > 1; // a text that fills the field at once is complete
    // followsHead is true if the text comes soon after an unfinished one, whose rest it may be.
    const followsHead = began - this.cut.at < tailTime && (this.cut.refused || byKey);
    // A long text is doubtful only with a new length: after a refused text, or if it stops short of a known length.
    if (!isShort(text)) return !known && ((followsHead && this.cut.refused) || (mayBeHead && longer));
    // A short text of a known length is doubtful only if this reader also types longer numbers.
    if (known) return longer && (followsHead || (mayBeHead && this.habits.endsWithKey));
    // A short text of a new length is doubtful at any sign of a cut, including a start just after the page has loaded.
    return mayBeHead || followsHead || began - this.startedAt < startTime || (longer && !this.mayLackZero(text));
  }

  /**
   * mayLackZero reports whether a text may be one digit shorter than usual only because the reader omits leading zeros.
   */
  private mayLackZero(text: string): boolean {
    const { lengths, pads, scans } = this.habits;
    const varies = !pads && (scans < steadyAfter || lengths.length > 1);
    return varies && /^[1-9]\d*$/.test(text) && lengths.includes(text.length + 1);
  }

  private learn(text: string, byKey: boolean): void {
    const { habits } = this;
    habits.endsWithKey = byKey;
    if (!isNumber(text)) return;
    if (!this.knows(text)) habits.lengths.push(text.length);
    habits.scans += 1;
    habits.pads ||= text.startsWith("0");
  }

  /** knows reports whether the reader has typed a number of this length before. */
  private knows(text: string): boolean {
    return this.habits.lengths.includes(text.length);
  }

  private knowsLonger(text: string): boolean {
    return this.habits.lengths.some((length) => length > text.length);
  }

  private gaps(): number[] {
    return this.times.slice(1).map((at, i) => at - (this.times[i] ?? 0));
  }

  /** pace returns the median time between two keys. */
  private pace(): number {
    const gaps = this.gaps().sort((a, b) => a - b);
    return gaps[(gaps.length - 1) >> 1] ?? 0;
  }

  private pause(): number {
    return Math.max(pause, 2 * this.pace());
  }

  /** pieces returns the text, split at its pauses. */
  private pieces(): string[] {
    const ends = this.gaps().flatMap((gap, i) => (gap > this.pause() ? [this.lengths[i] ?? 0] : []));
    return [0, ...ends].map((start, i) => this.text.slice(start, ends[i]));
  }
}
