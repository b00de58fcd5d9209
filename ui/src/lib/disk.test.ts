import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { withTimeout } from "./disk";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

test.each(["completes", "fails"])("a blocked store delays only one transaction, and works again once that %s", async (end) => {
  let unblock = (): void => undefined;
  const blocked = new Promise((resolve, reject) => (unblock = () => (end === "completes" ? resolve(0) : reject(new Error("aborted")))));
  const transact = vi.fn().mockReturnValueOnce(blocked).mockResolvedValue(1);
  const store = withTimeout(transact);
  const count = (): Promise<unknown> => store("readonly", (rows) => rows.count()).catch(String);

  const first = count();
  await vi.runAllTimersAsync();
  expect(await first).toContain("timed out");
  expect(await count()).toContain("overdue");
  expect(transact).toHaveBeenCalledTimes(1);

  unblock();
  await vi.runAllTimersAsync();
  expect(await count()).toBe(1);
  await vi.runAllTimersAsync();
  expect(await count()).toBe(1);
});
