// A camera sees the same card in many consecutive pictures. Sightings turns these into a single scan.
import { isPrinted } from "./printed";

const absence = 4000; // milliseconds for which a card must be out of view before it counts again
const confirmation = 1500; // within which a barcode must be read twice
const turn = 700; // minimum time between two scans, so that each result can be read

/** isNumber reports whether a text may be a pupil number: the school's (NIS) or the national one (NISN). */
const isNumber = (text: string): boolean => /^(?=.*\d)[\w ./-]{3,32}$/.test(text);

export class Sightings {
  private readonly seen = new Map<string, { at: number; counted: boolean }>();
  private countedAt = -Infinity;

  /**
   * next takes the texts in a picture, and returns the one that counts as a new scan, if any. It ignores codes other
   * than hadir's printed cards, because bottles and books have codes too. If barcodes is true, a pupil number also
   * counts, but only at its second reading, because a barcode can be misread.
   */
  next(texts: string[], at: number, barcodes: boolean): string | undefined {
    for (const [text, last] of this.seen) {
      if (at - last.at > (last.counted ? absence : confirmation)) this.seen.delete(text);
    }
    let scan: string | undefined;
    for (const text of new Set(texts.map((text) => text.trim()))) {
      if (!isPrinted(text) && !(barcodes && isNumber(text))) continue;
      const last = this.seen.get(text);
      // A card counts once while it is in view: a printed card at once, and a barcode at its second reading.
      const counts = !last?.counted && (isPrinted(text) || last !== undefined) && at - this.countedAt >= turn;
      this.seen.set(text, { at, counted: counts || Boolean(last?.counted) });
      if (counts) [scan, this.countedAt] = [text, at];
    }
    return scan;
  }
}
