import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { expect, onTestFinished, test } from "vitest";

const ui = fileURLToPath(new URL("..", import.meta.url));
const run = (cwd) => spawnSync(process.execPath, [join(ui, "build/licenses.mjs")], { cwd, encoding: "utf8" });
const timeout = 60_000;

test("each library and the code that it bundles has a copyright line and the terms of its license", () => {
  const { status, stdout, stderr } = run(ui);
  expect(status, stderr).toBe(0);
  const sections = stdout.split("\n======== ").slice(1);
  const section = (name) => sections.find((text) => text.startsWith(name));

  for (const name of Object.keys(JSON.parse(readFileSync(join(ui, "package.json"), "utf8")).dependencies)) {
    expect(section(`${name}@`), name).toMatch(/Copyright[^]+Permission is hereby granted/);
  }
  expect(section("@alpinejs/csp@")).toContain("Copyright (c) Caleb Porzio");
  expect(section("@vue/reactivity@")).toContain("Evan");
  expect(section("ZXing-C++")).toContain("END OF TERMS AND CONDITIONS");
  expect(section("libzueci")).toMatch(/gitlost\n\nRedistribution/);
  expect(section("esbuild")).toBeUndefined();
  expect(stdout).not.toContain("<year>");
}, timeout);

test.each([
  ["no license file and no author", { license: "MIT" }, {}, "declares no license or no author"],
  ["no license file and no license", { author: "A" }, {}, "declares no license or no author"],
  ["an unknown license", { author: "A", license: "Homemade" }, {}, "Homemade"],
  ["an empty license file", { author: "A", license: "MIT" }, { LICENSE: "\n" }, "empty license file"],
  ["unlisted WebAssembly", {}, { LICENSE: "Terms", "a.wasm": "" }, "contains WebAssembly"],
])("a package with %s fails the build", (_, manifest, files, message) => {
  const temp = mkdtempSync(join(tmpdir(), "hadir-"));
  onTestFinished(() => rmSync(temp, { recursive: true }));
  const folder = join(temp, "node_modules/library");
  mkdirSync(folder, { recursive: true });
  writeFileSync(join(temp, "package-lock.json"), JSON.stringify({ packages: { "node_modules/library": {} } }));
  writeFileSync(join(folder, "package.json"), JSON.stringify({ name: "library", ...manifest }));
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);

  const { status, stdout, stderr } = run(temp);
  expect([status, stdout]).toEqual([1, ""]);
  expect(stderr).toContain(message);
}, timeout);
