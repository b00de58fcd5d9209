import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { newInHeader, newInScript, newInStyle } from "./browsers.mjs";
import { optional } from "./optional.mjs";
import { lower } from "./styles.mjs";

test.each([
  ["fetch(a, { signal: AbortSignal.timeout(1) })", "AbortSignal.timeout"],
  ["structuredClone(a)", "structuredClone"],
  ["window.requestIdleCallback(a)", "requestIdleCallback"],
  ["new WeakRef(a)", "WeakRef"],
  ["Object.hasOwn(a, b)", "Object.hasOwn"],
  ["crypto.randomUUID()", ".randomUUID"],
  ["a.replaceAll(b, c)", ".replaceAll"],
  ["a = { at: b.at(-1) }", ".at"],
  ["form.requestSubmit()", ".requestSubmit"],
  ["dialog.showModal()", ".showModal"],
  ["event.submitter", ".submitter"],
])("%s is too new", (code, feature) => {
  expect(newInScript(code)).toEqual([feature]);
});

test("old features and a script's own fields pass, and new syntax does not", () => {
  expect(newInScript("a = { inert: new AbortController() }; a.inert?.abort(); b.flatMap(c)")).toEqual([]);
  expect(() => newInScript("a ??= b")).toThrow(SyntaxError);
});

test.each([
  ["@layer a { p { color: red } }", "@layer"],
  [":where(p) { color: red }", ":where"],
  ["p:not(.a, .b) { color: red }", ":not(a, b)"],
  ["p { margin-inline: 0 }", "margin-inline"],
  ["p { color: color-mix(in srgb, red, blue) }", "color-mix()"],
  ["p { grid-template-rows: subgrid }", "grid-template-rows: subgrid"],
  ["p { width: 1cqi }", "cqi"],
])("%s is too new", (code, feature) => {
  expect(newInStyle(code)).toEqual([feature]);
});

test.each([
  ["Content-Security-Policy: worker-src 'self'", "worker-src"],
  ["Content-Security-Policy: worker-src 'self'; child-src 'none'", "worker-src"],
  ["Content-Security-Policy: script-src-elem 'self'", "script-src-elem"],
  ["Content-Security-Policy: scirpt-src 'self'", "scirpt-src"],
  ["Content-Security-Policy: script-src 'wasm-unsafe-eval'", "'wasm-unsafe-eval'"],
  ["Content-Security-Policy: script-src 'strict-dynamic'", "'strict-dynamic'"],
  ["Set-Cookie: a=b; HttpOnly; Partitioned", "Partitioned"],
  ["Cross-Origin-Embedder-Policy: require-corp", "Cross-Origin-Embedder-Policy"],
])("%s is too new", (line, feature) => {
  expect(newInHeader(line)).toEqual([feature]);
});

// A test in tests/http holds that file against the server.
test("the oldest browsers know the headers of the server, or can do without them", () => {
  const lines = readFileSync(new URL("../../tests/http/testdata/headers.txt", import.meta.url), "utf8").trim().split("\n");
  expect(lines.flatMap(newInHeader).filter((feature) => !optional.has(feature))).toEqual([]);
  // MDN's data lacks this: 'self' covers no WebSocket in Safari 15.
  expect(lines.join("\n")).toMatch(/connect-src 'self' wss:/);
});

test("a later layer wins in another sheet, and an unknown selector takes no other with it", async () => {
  const sheets = await lower(["@layer a,b;@layer a{#x{height:1dvh}}", "@layer b{:is(p,q),i:has(b){margin-inline:0}}"]);
  expect(sheets[0]).toBe("#x{height:1vh;height:1dvh}");
  expect(sheets[1].match(/[^{}]+(?={)/g)).toEqual(["p:not(#_):not(#_),q:not(#_):not(#_)", "i:has(b):not(#_):not(#_)"]);
});
