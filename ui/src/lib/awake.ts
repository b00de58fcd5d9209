import { optional } from "./optional";

/**
 * keepAwake keeps the screen on where the browser can. The lock ends whenever the page is hidden, and Safari grants it
 * only during a key press or a touch, so each of those asks again.
 */
export function keepAwake(): void {
  let lock: WakeLockSentinel | undefined;
  const request = async (): Promise<void> => {
    if (lock && !lock.released) return;
    lock = (await optional(() => navigator.wakeLock?.request("screen").catch(() => undefined))) ?? lock;
  };
  for (const type of ["visibilitychange", "keydown", "input", "click", "touchend"]) {
    document.addEventListener(type, () => void request(), true);
  }
  void request();
}
