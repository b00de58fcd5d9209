import { execFileSync } from "node:child_process";
import { cpSync, mkdirSync, mkdtempSync, readFileSync, readdirSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { expect, onTestFinished, test } from "vitest";

const ui = fileURLToPath(new URL("..", import.meta.url));

test("the build runs in a folder with a space, an apostrophe and an accent in its name", () => {
  const temp = mkdtempSync(join(tmpdir(), "hadir-"));
  onTestFinished(() => rmSync(temp, { recursive: true }));
  symlinkSync(join(ui, "node_modules"), join(temp, "node_modules"));
  const copy = join(temp, "Tugas Jum'at é");
  for (const name of ["build", "build.mjs"]) cpSync(join(ui, name), join(copy, name), { recursive: true });

  // The sources are tiny, because compressing the real ones takes seconds.
  const write = (name, text = "") => {
    mkdirSync(dirname(join(copy, name)), { recursive: true });
    writeFileSync(join(copy, name), text);
  };
  write("src/app.ts", "console.log(1 as number);");
  write("dist/.gitignore");
  write("node_modules/zxing-wasm/reader/zxing_reader.wasm");
  for (const name of readdirSync(join(ui, "css"))) write(`css/${name}`);

  execFileSync(process.execPath, ["build.mjs"], { cwd: copy });
  expect(readFileSync(join(copy, "dist/app.js"), "utf8")).toBe("console.log(1);\n");
}, 60_000);
