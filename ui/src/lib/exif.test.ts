import { assert, test } from "vitest";
import { takeOrientation, uprightMatrix } from "./exif";

const bytes = (hex: string): ArrayBuffer => new Uint8Array((hex.match(/\w\w/g) ?? []).map((pair) => parseInt(pair, 16))).buffer;
const little = "ffd8 ffe0 0004 0000 ffe1 001e 45786966 0000 49492a00 08000000 0100 1201 0300 01000000 0600 0000";
const big = "ffd8 ffe1 001e 45786966 0000 4d4d002a 00000008 0001 0112 0003 00000001 0008 0000";

test("the orientation is read in both byte orders, and only once", () => {
  for (const [hex, orientation] of [[little, 6], [big, 8]] as const) {
    const file = bytes(hex);
    assert.deepEqual([takeOrientation(file), takeOrientation(file)], [orientation, 1]);
  }
});

test("a file that is cut off, or is no JPEG, counts as upright", () => {
  const whole = bytes(little);
  for (let n = 0; n < whole.byteLength; n++) assert.equal(takeOrientation(whole.slice(0, n)), 1);
  assert.equal(takeOrientation(bytes("89504e47")), 1);
});

test("each orientation moves the top left corner to its place", () => {
  const corner = (orientation: number): string => {
    const [a, b, c, d] = uprightMatrix(orientation);
    return `${-b - d < 0 ? "top" : "bottom"} ${-a - c < 0 ? "left" : "right"}`;
  };
  const corners = ["top left", "top right", "bottom right", "bottom left"];
  assert.deepEqual([1, 2, 3, 4, 5, 6, 7, 8].map(corner), [...corners, ...corners]);
});
