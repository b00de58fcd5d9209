// A store for check-ins that falls back to memory while IndexedDB fails.
import type { CheckIn, Store } from "./outbox";

const restTime = 5000; // the disk is skipped this long after a failure, so that a hang delays only one card

/** SpareStore never rejects. It keeps in memory what its disk has refused, and writes that when the disk is back. */
export class SpareStore implements Store {
  // unsaved contains the changes that the disk has refused, by key. undefined stands for a removal.
  private readonly unsaved = new Map<string, CheckIn | undefined>();
  // Reads and writes fail separately, because a full disk can still be read.
  private readonly failedAt = { read: -Infinity, write: -Infinity };

  constructor(private readonly disk: Store, private readonly now: () => number) {}

  /** isSafe reports whether a check-in would outlive this page. */
  isSafe(key: string): boolean {
    return !this.unsaved.has(key);
  }

  async all(): Promise<CheckIn[]> {
    for (const key of [...this.unsaved.keys()]) await this.save(key);
    let saved: CheckIn[] = [];
    await this.attempt("read", async () => void (saved = await this.disk.all()));
    const kept = [...this.unsaved.values()].flatMap((checkIn) => checkIn ?? []);
    return [...saved.filter(({ key }) => this.isSafe(key)), ...kept].sort((a, b) => (a.key < b.key ? -1 : 1));
  }

  put(checkIn: CheckIn): Promise<void> {
    return this.change(checkIn.key, checkIn);
  }

  remove(key: string): Promise<void> {
    return this.change(key, undefined);
  }

  private async change(key: string, checkIn: CheckIn | undefined): Promise<void> {
    if (await this.write(key, checkIn)) this.unsaved.delete(key);
    else this.unsaved.set(key, checkIn);
  }

  /** save tries again to write a change that is only in memory. */
  private async save(key: string): Promise<void> {
    const checkIn = this.unsaved.get(key);
    if (this.isSafe(key) || !(await this.write(key, checkIn))) return;
    if (this.unsaved.get(key) === checkIn) this.unsaved.delete(key);
  }

  private write(key: string, checkIn: CheckIn | undefined): Promise<boolean> {
    return this.attempt("write", () => (checkIn ? this.disk.put(checkIn) : this.disk.remove(key)));
  }

  /**
   * attempt runs work on the disk, and reports whether it has succeeded. It skips work for restTime after a failure.
   */
  private async attempt(kind: "read" | "write", work: () => Promise<void>): Promise<boolean> {
    if (this.now() - this.failedAt[kind] < restTime) return false;
    try {
      await work();
      return true;
    } catch (error) {
      console.error(`cannot ${kind} the disk`, error);
      this.failedAt[kind] = this.now();
      return false;
    }
  }
}
