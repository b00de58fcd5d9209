// Makes entries in localStorage survive a crash or a dead battery.
//
// localStorage is synchronous, and is shared with the tabs of earlier releases. But a browser may take a minute to write
// it to disk. So each change is also written to IndexedDB, with a version. A higher version there means that
// localStorage has lost the change. In every other case, localStorage is right.
import { recall, remember } from "./storage";

/** Copy is an entry as it is stored in IndexedDB. Later releases must be able to read its fields. */
export interface Copy {
  id: string;
  version: number; // the time of the change; it increases even if the clock is set back
  json: string | undefined; // undefined for a removed entry
}

export interface CopyStore {
  all(): Promise<Copy[]>;
  put(copy: Copy): Promise<unknown>; // resolves when the copy is on disk
  remove(id: string): Promise<unknown>;
}

/** Layout reads and writes all entries in localStorage, by their ids. */
export interface Layout<T> {
  read(): Record<string, T>;
  write(entries: Record<string, T>): boolean;
}

const removalTime = 86_400_000; // how long IndexedDB remembers that an entry was removed

export class DurableMap<T> {
  private readonly unwritten = new Set<string>(); // ids
  private writing = Promise.resolve(true);

  constructor(private readonly name: string, private readonly layout: Layout<T>, private readonly disk: CopyStore) {}

  entries(): Array<[string, T]> {
    return Object.entries(this.layout.read());
  }

  /** set stores or removes an entry, and starts to write it to disk. It reports whether localStorage has accepted it. */
  set(id: string, value: T | undefined): boolean {
    if (!this.store(id, value, Math.max(Date.now(), this.versionOf(id) + 1))) return false;
    this.unwritten.add(id);
    void this.flush();
    return true;
  }

  /** flush reports whether all changes are on disk. It retries those that have failed, and never rejects. */
  flush(): Promise<boolean> {
    this.writing = this.writing.then(() => this.writeAll());
    return this.writing;
  }

  /**
   * recover brings back the changes that localStorage has lost, and returns their ids. It also starts to write what the
   * disk lacks, such as the entries of an earlier release.
   */
  async recover(): Promise<string[]> {
    const copies = (await this.disk.all()).sort((a, b) => a.version - b.version);
    const recovered: string[] = [];
    for (const { id, version, json } of copies) {
      // Either localStorage has lost a change, or the disk lacks one, or both agree on a removal that is old enough to
      // forget.
      if (version > this.versionOf(id)) {
        if (this.store(id, json === undefined ? undefined : (JSON.parse(json) as T), version)) recovered.push(id);
      } else if (json !== this.jsonOf(id)) {
        this.set(id, this.layout.read()[id]);
      } else if (json === undefined && Date.now() - version > removalTime) {
        await this.disk.remove(id);
        if (this.versionOf(id) === version) this.setVersion(id, undefined);
      }
    }

    for (const [id, value] of this.entries()) {
      if (!copies.some((copy) => copy.id === id)) this.set(id, value);
    }
    return recovered;
  }

  /** store writes an entry and its version to localStorage, or neither. It reports whether it has succeeded. */
  private store(id: string, value: T | undefined, version: number): boolean {
    const before = this.layout.read();
    const after = { ...before };
    if (value === undefined) delete after[id];
    else after[id] = value;
    if (!this.layout.write(after)) return false;
    if (this.setVersion(id, version)) return true;

    this.layout.write(before); // The storage is full, and a change without a version could not be recovered.
    return false;
  }

  private async writeAll(): Promise<boolean> {
    for (const id of [...this.unwritten]) {
      this.unwritten.delete(id);
      try {
        await this.disk.put({ id, version: this.versionOf(id), json: this.jsonOf(id) });
      } catch (error) {
        console.warn("cannot write a form to disk", error);
        this.unwritten.add(id);
        return false;
      }
    }
    return true;
  }

  private jsonOf(id: string): string | undefined {
    return JSON.stringify(this.layout.read()[id]);
  }

  private versionOf(id: string): number {
    return recall<Record<string, number>>(`${this.name}-versions`)[id] ?? 0;
  }

  private setVersion(id: string, version: number | undefined): boolean {
    return remember(`${this.name}-versions`, { ...recall(`${this.name}-versions`), [id]: version });
  }
}
