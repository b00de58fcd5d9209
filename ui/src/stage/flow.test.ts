import { expect, test } from "vitest";
import { routeOf } from "./flow";

const row = (count, width, gap) => Array.from({ length: count }, (_, i) => ({ left: i * (width + gap), right: i * (width + gap) + width, top: 80, bottom: 260 }));

test("no wire between two cards crosses a third", () => {
  for (const cards of [row(3, 272, 84), row(3, 272, 172), row(5, 187, 12)]) {
    for (const [a, b] of cards.flatMap((a) => cards.filter((b) => b !== a).map((b) => [a, b]))) {
      const points = ["in", "copy", "cut"].map((kind) => routeOf(a, b, kind));
      const crosses = ([[x1, y], [x2]]) => y < a.bottom && cards.some((c) => Math.min(x1, x2) < c.right && c.left < Math.max(x1, x2));
      expect(points.filter((route) => route.length === 2 && crosses(route))).toEqual([]);
      expect(points[0].length).toBeGreaterThan(1);
    }
  }
});

test("no wire leads to or from an element without a size", () => {
  const [card] = row(1, 272, 0);
  const hidden = { left: -200, right: -200, top: -150, bottom: -150 };
  expect([routeOf(card, hidden, "copy"), routeOf(hidden, card, "in")]).toEqual([[], []]);
});
