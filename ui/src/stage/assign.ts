const isEqual = (a: unknown, b: unknown): boolean => JSON.stringify(a) === JSON.stringify(b);

/** assignChanged assigns the fields that differ, and keeps the equal items of a list. Alpine renders each new object. */
export function assignChanged<T extends object>(target: T, fields: Partial<T>): void {
  for (const [name, value] of Object.entries(fields)) {
    const old: unknown = target[name as keyof T];
    if (isEqual(old, value)) continue;
    const kept = new Map(Array.isArray(old) ? old.map((item) => [JSON.stringify(item), item]) : []);
    Object.assign(target, { [name]: Array.isArray(value) ? value.map((item) => kept.get(JSON.stringify(item)) ?? item) : value });
  }
}
