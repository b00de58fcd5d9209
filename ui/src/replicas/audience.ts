// People who watch a demo can scan a QR code, and check in with their own phones. This is the panel with that code, and
// with the counts of their phones and check-ins.
import { optional } from "../lib/optional";
import type { Words } from "../stage/words";

/** Report is the response of /demo/audience. */
export interface Report {
  link: string; // empty if the demo has no audience
  command?: string; // that starts the demo with one
  qr_size: number;
  qr_path: string;
  pupils?: number[];
  phones: number;
  accepted: number;
  duplicate: number;
}

const hiddenKey = "hadir-audience-hidden";

export class Audience {
  private report: Report | undefined;
  // isHidden is set if the presenter has hidden the QR code. The choice outlasts a visit to another page.
  private isHidden = optional(() => sessionStorage.getItem(hiddenKey)) === "true";
  private isExplained = false; // the panel says how to admit an audience

  constructor(private readonly words: Words) {}

  update(report: Report): void {
    this.report = report;
  }

  /** includes reports whether a user belongs to a phone of the audience. */
  includes(user: number): boolean {
    return this.report?.pupils?.includes(user) ?? false;
  }

  /** toggle shows or hides the QR code. In a demo without an audience, it shows or hides how to admit one. */
  toggle(): void {
    if (!this.report?.link) {
      this.isExplained = !this.isExplained;
      return;
    }
    this.isHidden = !this.isHidden;
    optional(() => sessionStorage.setItem(hiddenKey, String(this.isHidden)));
  }

  /** view returns what the template shows. */
  view() {
    const { link = "", command = "", qr_size: size = 0, qr_path: path = "", phones = 0, accepted = 0, duplicate = 0 } = this.report ?? {};
    const { words } = this;
    const { text } = words;
    const isShown = link ? !this.isHidden : this.isExplained && command !== "";
    const action = isShown ? (link ? "hide" : "close") : "show";
    const counts = [
      { id: "phones", n: phones, tone: "good", text: words.count("replicas.audience.phones", phones) },
      { id: "accepted", n: accepted, tone: "good", text: text("replicas.audience.accepted", accepted) },
      { id: "duplicate", n: duplicate, tone: "warn", text: words.count("replicas.audience.duplicate", duplicate) },
    ];
    return {
      isShown,
      button: text(`replicas.audience.${action}`),
      address: link.replace("http://", ""),
      viewBox: `0 0 ${size} ${size}`,
      path,
      counts: counts.filter(({ n }) => n > 0),
      help: text(command.includes("docker") ? "replicas.audience.help.compose" : "replicas.audience.help"),
      command,
    };
  }
}
