// Gives drawn barcodes to the built worker of the camera.
import { readFile } from "node:fs/promises";
import { runInThisContext } from "node:vm";
import { beforeAll, expect, test, vi } from "vitest";

const built = (name) => readFile(new URL(`../dist/${name}`, import.meta.url));

// A character is its bars and spaces in turn, each narrow or wide.
const symbols = (characters, patterns) => new Map([...characters].map((c, i) => [c, patterns.split(" ")[i]]));
const code39 = symbols(
  "0123456789*",
  "nnnwwnwnn wnnwnnnnw nnwwnnnnw wnwwnnnnn nnnwwnnnw wnnwwnnnn nnwwwnnnn nnnwnnwnw wnnwnnwnn nnwwnnwnn nwnnwnwnn",
);
const codabar = symbols(
  "0123456789ABCD",
  "nnnnnww nnnnwwn nnnwnnw wwnnnnn nnwnnwn wnnnnwn nwnnnnw nwnnwnn nwwnnnn wnnwnnn nnwwnwn nwnwnnw nnnwnww nnnwwwn",
);

function picture(code, text) {
  const [width, height] = [480, 30];
  const data = new Uint8ClampedArray(4 * width * height).fill(255);
  let x = 40;
  for (const [i, element] of [...[...text].map((c) => code.get(c)).join("n")].entries()) {
    const end = x + (element === "w" ? 6 : 2);
    for (; x < end; x++) {
      for (let y = 0; y < height && i % 2 === 0; y++) data.set([0, 0, 0], 4 * (y * width + x));
    }
  }
  return { data, width, height };
}

const worker = {};

beforeAll(async () => {
  const library = await built("zxing.wasm");
  vi.stubGlobal("self", globalThis);
  vi.stubGlobal("WorkerGlobalScope", class {});
  vi.stubGlobal("location", { href: "http://localhost/decoder.js" });
  vi.stubGlobal("fetch", async () => new Response(library, { headers: { "Content-Type": "application/wasm" } }));
  vi.stubGlobal("addEventListener", (_, listener) => (worker.receive = listener));
  vi.stubGlobal("postMessage", (texts) => worker.answer(texts));
  runInThisContext(String(await built("decoder.js")));
});

function read(pixels) {
  return new Promise((resolve) => {
    worker.answer = resolve;
    worker.receive({ data: { library: "zxing.wasm", pixels, bars: true } });
  });
}

// One in ten numbers of six digits is also a valid Code 32, such as 240006.
test.each([
  ["Code 39", code39, "*", "*"],
  ["Codabar from A to B", codabar, "A", "B"],
  ["Codabar from C to D", codabar, "C", "D"],
])("the camera reads the number in %s", async (_, code, start, stop) => {
  for (let number = 240001; number <= 240030; number++) {
    expect(await read(picture(code, start + number + stop))).toEqual([String(number)]);
  }
});
