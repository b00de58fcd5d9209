// Maintains an unattended screen, such as the tablet that reads cards at the gate. It reloads the screen after a
// server was upgraded or added, and checks that its browser trusts the server's certificate.
import { canOpenPages, lacksServer } from "./ask";
import { type Certificate, checkCertificate } from "./certificate";
import { optional } from "./optional";

const checkInterval = 600_000; // while the certificate is trusted
const idleTime = 60_000; // A card that is read during a reload gets no result, so the gate must have been quiet this long.

export class Upkeep {
  certificate: Certificate | undefined;
  private checkedAt = 0;
  private usedAt = performance.now();

  /** scope is the scope of the screen's service worker. */
  constructor(private readonly scope: string) {
    for (const type of ["keydown", "input", "pointerdown"]) addEventListener(type, () => this.noteUse(), true);
  }

  /** noteUse postpones a reload. */
  noteUse(): void {
    this.usedAt = performance.now();
  }

  /**
   * check tests the certificate when that is due, and announces that it is missing or was installed. It also updates the
   * service worker, which the browser itself does only after a navigation.
   */
  async check(): Promise<void> {
    const { scope, certificate: before } = this;
    if (before === "trusted" && performance.now() - this.checkedAt < checkInterval) return;
    this.checkedAt = performance.now();
    optional(async () => (await navigator.serviceWorker?.register("/sw.js", { scope }))?.update());
    this.certificate = (await checkCertificate()) ?? before;
    if ((this.certificate === "missing") !== (before === "missing")) dispatchEvent(new Event("hadir:certificate"));
  }

  /**
   * reloadIfOutdated reloads an idle screen that lacks a server, or whose assets differ from the version that a server has
   * just reported. A screen without the certificate stays, because a reload could stop at the browser's warning.
   */
  reloadIfOutdated(version: string | null): void {
    const own = document.querySelector<HTMLMetaElement>('meta[name="assets"]')?.content;
    const isOutdated = (version && version !== own) || lacksServer();
    if (!isOutdated || this.certificate === "missing" || !canOpenPages()) return;
    if (performance.now() - this.usedAt >= idleTime) location.reload();
  }
}
