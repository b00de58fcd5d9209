// Draws the wires of the Servers page: the lines between the load balancer (the front), the nodes' cards and the
// external copies. Moving dots show the rate of check-ins on a wire. The wires are drawn only while all cards stand in
// one row.
import { add, framesOf, isStill } from "./svg";

/** Wire connects two elements, named by their data-end. It carries check-ins ("in") or copies, or is cut. */
export interface Wire {
  from: string;
  to: string;
  kind: "in" | "copy" | "cut";
  rate: number; // per second
  label?: string;
}

export interface Box {
  left: number;
  top: number;
  right: number;
  bottom: number;
}

type Point = [x: number, y: number];

const speed = 60; // of the dots, in pixels a second
const minStep = 9; // between two dots
const clear = 8; // between a wire and a box

const middle = (box: Box): number => Math.round((box.left + box.right) / 2);

const hasSize = (box: Box): boolean => box.left < box.right && box.top < box.bottom;

/** routeOf returns the corners of a wire. An element that is not laid out yet has no position, and gets no wire. */
export function routeOf(a: Box, b: Box, kind: Wire["kind"]): Point[] {
  if (!hasSize(a) || !hasSize(b)) return [];
  if (a.top === b.top) return betweenCards(a, b, kind);
  // a is above b. If they overlap far enough from their corners, the wire goes straight down. All numbers are pixels.
  const [from, to] = [Math.max(a.left, b.left) + 24, Math.min(a.right, b.right) - 24];
  // The load balancer's box is less tall than a card.
  const isFront = a.bottom - a.top < b.bottom - b.top;
  const x = isFront ? middle(b) : Math.min(Math.max(middle(a), from), to);
  if (from <= x && x <= to) return [[x, a.bottom + clear], [x, b.top - clear]];

  // A card beside the load balancer gets a wire that leaves the balancer's side, and turns down.
  if (isFront && (x < a.left - 24 || x > a.right + 24)) {
    const y = Math.round((a.top + a.bottom) / 2);
    return [[x < a.left ? a.left - clear : a.right + clear, y], [x, y], [x, b.top - clear]];
  }
  // Any other wire goes down, across just above b, and down again.
  const y = b.top - 15;
  const start = isFront ? Math.min(Math.max(x, a.left + 48), a.right - 48) : middle(a);
  return [[start, a.bottom + clear], [start, y], [middle(b), y], [middle(b), b.top - clear]];
}

/**
 * betweenCards returns the corners of a wire between two cards. It runs straight between neighbours that leave room,
 * and otherwise below the row. Each kind has its own offset, so that the wires do not overlap.
 */
function betweenCards(a: Box, b: Box, kind: Wire["kind"]): Point[] {
  const [from, to] = a.left < b.left ? [a.right + clear, b.left - clear] : [a.left - clear, b.right + clear];
  const gap = Math.abs(to - from);
  if (gap > 40 && gap < a.right - a.left) { // A wider gap has another card in it.
    const y = Math.round((a.top + a.bottom) / 2) + { in: -20, cut: 0, copy: 22 }[kind];
    return [[from, y], [to, y]];
  }
  if (kind === "cut") return [];
  const [aside, below] = kind === "in" ? [56, 17] : [34, 24];
  const inward = (box: Box, other: Box): number => middle(box) + (box.left < other.left ? aside : -aside);
  const y = a.bottom + below;
  return [[inward(a, b), a.bottom + clear], [inward(a, b), y], [inward(b, a), y], [inward(b, a), b.bottom + clear]];
}

/** pathOf returns a line through points, with round corners. */
function pathOf(points: Point[]): string {
  return points.map((p, i) => {
    const [before, after] = [points[i - 1], points[i + 1]];
    if (!before) return `M${p.join(" ")}`;
    if (!after) return `L${p.join(" ")}`;
    const radius = Math.min(24, distance(p, before), distance(p, after));
    return `L${towards(p, before, radius).join(" ")}Q${p.join(" ")} ${towards(p, after, radius).join(" ")}`;
  }).join("");
}

const distance = (a: Point, b: Point): number => Math.hypot(b[0] - a[0], b[1] - a[1]);
const towards = (a: Point, b: Point, by: number): Point => [a[0] + Math.sign(b[0] - a[0]) * by, a[1] + Math.sign(b[1] - a[1]) * by];

export class Flow {
  private drawn = new Map<string, SVGElement>(); // A wire that stays as it is keeps the motion of its dots.

  constructor(private readonly svg: SVGElement) {}

  draw(wires: Wire[]): void {
    const boxes = this.measure();
    const drawn = new Map<string, SVGElement>();
    for (const wire of wires) {
      const [a, b] = [boxes.get(wire.from), boxes.get(wire.to)];
      const points = a && b ? routeOf(a, b, wire.kind) : [];
      if (points.length === 0) continue;
      // step is the distance between two dots, so that one dot passes for each check-in, until the dots are as dense
      // as minStep allows. 0 means no dots.
      const step = wire.rate > 0 ? Math.max(minStep, Math.round(speed / Math.max(1, Math.round(wire.rate)))) : 0;
      const key = JSON.stringify([points, wire.kind, step]);
      drawn.set(key, drawn.get(key) ?? this.drawn.get(key) ?? this.add(wire, points, step));
    }
    for (const [key, group] of this.drawn) if (!drawn.has(key)) group.remove();
    this.drawn = drawn;
  }

  /** measure returns the boxes that wires can connect, by data-end. It returns none unless the cards are in one row. */
  private measure(): Map<string, Box> {
    const origin = this.svg.getBoundingClientRect();
    const cards = [...(this.svg.parentElement?.querySelectorAll(".machine") ?? [])];
    if (origin.width === 0 || new Set(cards.map((card) => card.getBoundingClientRect().top)).size > 1) return new Map();
    return new Map([...(this.svg.parentElement?.querySelectorAll<HTMLElement>("[data-end]") ?? [])].map((element) => {
      const { left, top, right, bottom } = element.getBoundingClientRect();
      const [x, y] = [(n: number) => Math.round(n - origin.left), (n: number) => Math.round(n - origin.top)];
      return [element.dataset["end"] ?? "", { left: x(left), top: y(top), right: x(right), bottom: y(bottom) }];
    }));
  }

  /** add draws one wire: a cross if it is cut, and otherwise an arrowhead, a label and the moving dots. */
  private add({ kind, label }: Wire, points: Point[], step: number): SVGElement {
    const group = add(this.svg, "g", { class: kind });
    const [first = [0, 0], second = first] = points;
    const [end = first, before = first] = [...points].reverse();
    const [x, y] = [(first[0] + second[0]) / 2, (first[1] + second[1]) / 2];
    const d = pathOf(points);
    add(group, "path", { class: "wire", d });
    if (kind === "cut") {
      add(group, "circle", { cx: x, cy: y, r: 10 });
      add(group, "path", { class: "cross", d: `M${x - 3.5} ${y - 3.5}l7 7m0-7l-7 7` });
      return group;
    }

    const angle = (Math.atan2(end[1] - before[1], end[0] - before[0]) * 180) / Math.PI;
    add(group, "path", { class: "tip", d: "M-5-5l7 5-7 5z", transform: `translate(${end.join(" ")}) rotate(${angle})` });
    if (label && points.length === 2) add(group, "text", { x, y: kind === "in" ? y - 13 : y + 23 }, label);
    if (step === 0) return group;
    const dots = add(group, "path", { class: "dots", d, "stroke-dasharray": `0 ${step}` });
    const duration = (step / speed) * 1000;
    if (!isStill()) dots.animate({ strokeDashoffset: [`${step}px`, "0px"] }, { duration, iterations: Infinity, easing: framesOf(duration) });
    return group;
  }
}
