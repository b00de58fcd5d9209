// The timeline on the Servers page, which shows the last 12 seconds. It has one lane for each node, with a bar for each
// check-in that the node has. The leader's lane is shaded. Everything is drawn at its time, and the whole drawing moves
// to the left.
import type { Clock } from "../lib/clock";
import type { Fault } from "./faults";
import { type Failover, type Scene, together, waitingOf } from "./scene";
import type { Election } from "./summary";
import { add, framesOf, isStill } from "./svg";
import type { Words } from "./words";

export interface Bar {
  seq: number;
  at: number; // times are in milliseconds of the server's clock
}

const shown = 12_000;
const moveTime = 10_000; // longer than the time between two draws
const [top, height] = [23, 18];
const letterWidth = 7.5; // pixels that a letter of a small text needs

/** barsOf returns the path of the check-ins that a node has. */
export function barsOf(bars: Bar[], seq: number, x: (at: number) => number): string {
  return bars.filter((bar) => bar.seq <= seq).map((bar) => `M${x(bar.at)} ${-height / 2}v${height}`).join("");
}

/** leadsOf returns the times in which a node led: from, to. A lead ends with a fault, or when it was last heard. */
export function leadsOf(id: string, elections: Election[], faults: Fault[], end: number): Array<[number, number]> {
  return elections.flatMap(({ leader, at }, i): Array<[number, number]> => {
    const next = elections[i + 1];
    const failed = faults.find((f) => f.node === id && f.at > at && f.at <= (next?.at ?? Infinity))?.at;
    return leader === id ? [[at, failed ?? (next ? Math.max(at, next.lost) : end)]] : [];
  });
}

export class Lanes {
  private bars: Bar[] = [];
  private motion: Animation | undefined;
  private readonly moving: SVGElement;
  private readonly fixed: SVGElement;

  constructor(private readonly svg: SVGElement, private readonly words: Words, private readonly clock: Clock) {
    this.moving = add(svg, "g", {});
    this.fixed = add(svg, "g", {});
  }

  /** check adds a check-in. */
  check(bar: Bar): void {
    this.bars = [...this.bars.filter(({ at }) => at > bar.at - 2 * shown), bar];
  }

  /** draw draws everything. It is called after changes. */
  draw(scene: Scene, failover: Failover | undefined): void {
    const { now, summary, faults } = scene;
    const { text } = this.words;
    // Compute the layout, in pixels. The names take the left margin, and x converts a time to a position.
    const width = this.svg.clientWidth;
    const left = Math.min(width / 3, Math.max(text("stage.held").length * letterWidth, ...summary.members.map(({ id }) => id.length * 11)));
    const scale = (width - left) / shown;
    const x = (at: number): number => Math.round(width + Math.min(Math.max(at - now, -2 * shown), moveTime) * scale);
    const step = summary.members.length > 3 ? 28 : 38;
    const bottom = top + step * summary.members.length;
    const middleOf = (lane: number): number => top + step * lane + step / 2;
    const path = (name: string, y: number, d: string): void => void add(this.moving, "path", { class: name, d, transform: `translate(0 ${y})` });

    this.svg.setAttribute("height", String(bottom + 45));
    this.motion?.cancel();
    this.moving.textContent = "";
    this.fixed.textContent = "";
    // Shade the pause after a failure: until the next recorded check-in if the demo measures that (the gap), and
    // otherwise until the election.
    const gap = failover?.gap;
    const lost = summary.leader ? Infinity : (failover?.lost ?? now);
    const paused = gap?.recorded ? gap.at + gap.ms : summary.leader ? failover?.election?.at : Infinity;
    if (failover && paused) path("pause", top, `M${x(gap?.at ?? failover.at)} 0H${x(paused)}v${bottom}H${x(gap?.at ?? failover.at)}z`);

    // Draw each lane: an empty track if nothing has happened, the times as leader, the outages, and the check-ins.
    summary.members.forEach(({ id, seq }, lane) => {
      const y = middleOf(lane);
      if (!this.bars.some(({ at }) => at > now - shown) && !faults.some((f) => f.node === id && f.until > now - shown)) path("track", y, `M0 0H${x(Infinity)}`);
      for (const [from, to] of leadsOf(id, summary.elections, faults, lost)) path("led", y - step / 2 + 2, `M${x(from)} 0H${x(to)}v${step - 4}H${x(from)}z`);
      for (const f of faults) if (f.node === id && f.kind !== "replaced") path("away", y, `M${x(f.at)} 0H${x(f.until)}`);
      path("bars", y, barsOf(this.bars, seq, x));
    });
    // Below the lanes, draw the check-ins that had to wait.
    if (gap) path(gap.over ? "held over" : "held", bottom + 8, gap.held.map((after) => `M${x(gap.at + after)} 0v12`).join(""));
    if (failover && failover.at > now - shown) this.flag(failover, x(failover.at), bottom, width);

    // Draw the labels, which do not move.
    add(this.fixed, "rect", { width: left, height: "100%" });
    const label = (name: string, at: number, y: number, words: string): void => void add(this.fixed, "text", { class: name, x: at, y }, words);
    summary.members.forEach(({ id }, lane) => label("", 0, middleOf(lane) + 5, id));
    label("small", 0, bottom + 19, text("stage.held"));
    label("small", left, bottom + 41, text("stage.ago", this.words.age(shown)));
    label("small mid", (left + width) / 2, bottom + 41, this.words.age(shown / 2));
    label("small last", width, bottom + 41, text("stage.now"));
    if (!gap && !summary.leader && waitingOf(scene) > 0) label("small last", width, bottom + 19, this.words.number(waitingOf(scene)));

    // If the timeline is quiet, state since when the leader has led.
    const lead = summary.elections.filter(({ leader }) => leader === summary.leader).pop();
    const lane = summary.members.findIndex(({ id }) => id === summary.leader);
    if (lead && lead.at < now - shown && !this.bars.some(({ at }) => at > now - shown)) {
      const since = this.clock.day(lead.at) === this.clock.day(now) ? this.clock.exact(lead.at) : this.clock.day(lead.at);
      label("tag", left + 12, middleOf(lane) + 5, text("stage.since", lead.leader, since));
    }
    // Animate only while there is something to see.
    if (this.bars.some(({ at }) => at > now - shown) || (failover && failover.at > now - shown) || gap?.over === false) this.move(scale);
  }

  /** flag marks the moment of a fault, and names the next leader behind it. */
  private flag({ at, faults, election }: Failover, x: number, bottom: number, width: number): void {
    const { text } = this.words;
    const kind = faults[0]?.kind ?? "replaced";
    const first = faults.filter((f) => f.kind === kind && f.at - at < together).map(({ node }) => node);
    const name = text(`stage.flag.${kind}`, this.words.list(first));
    const room = name.length * letterWidth + 8;
    const group = add(this.moving, "g", { class: kind === "frozen" ? "info" : "bad" });
    add(group, "path", { class: "kill", d: `M${x} 10V${bottom + 23}` });
    add(group, "rect", { class: "flag", x: x + 1 - room, width: room, height: 20, rx: 6 });
    add(group, "text", { class: "mid", x: x + 1 - room / 2, y: 14.5 }, name);
    if (!election || Number.isNaN(election.called)) return;
    const later = text("stage.later", election.leader, this.words.duration(election.at - at));
    if (x + later.length * letterWidth < width) add(this.moving, "text", { class: "tag", x: x + 10, y: 14.5 }, later);
  }

  /** move keeps the present time at the right, by an animation that needs no script in each frame. */
  private move(scale: number): void {
    if (isStill()) return;
    const transform = [0, -moveTime * scale].map((x) => `translateX(${x}px)`);
    this.motion = this.moving.animate({ transform }, { duration: moveTime, fill: "both", easing: framesOf(moveTime) });
    this.motion.startTime = performance.now();
  }
}
