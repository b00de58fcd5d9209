// Bundles the scripts and the style sheet into dist/, which the Go program embeds. The
// file names have no hash: ui.go adds one when it serves them, so that templates need no
// manifest. The build fails if a bundle needs what the oldest supported browsers lack.
import { build, transform } from "esbuild";
import { copyFile, readFile, readdir, rm, writeFile } from "node:fs/promises";
import { createRequire } from "node:module";
import { fileURLToPath } from "node:url";
import { brotliCompressSync, constants, gzipSync } from "node:zlib";
import { newInScript, newInStyle, target } from "./build/browsers.mjs";
import { optional } from "./build/optional.mjs";
import { lower } from "./build/styles.mjs";

const out = new URL("dist/", import.meta.url);
for (const name of await readdir(out)) {
  if (name !== ".gitignore") await rm(new URL(name, out), { recursive: true });
}

const entries = (await readdir(new URL("src/", import.meta.url)))
  .filter((name) => name.endsWith(".ts") && !name.endsWith(".test.ts") && !name.endsWith(".d.ts"))
  .map((name) => `src/${name}`);
const sheets = [
  "app.css", "more.css", "desk.css", "office.css", "kiosk.css", "wall.css", "printed.css", "family.css", "cluster.css", "dashboard.css", "docs.css",
  "papers.css", "records.css", "replicas.css", "guard.css", "byclass.css", "guide.css",
];

await build({
  absWorkingDir: fileURLToPath(new URL(".", import.meta.url)),
  entryPoints: [...entries, ...sheets.map((name) => `css/${name}`)],
  outdir: "dist",
  entryNames: "[name]",
  bundle: true,
  minify: true,
  format: "esm",
  target,
  legalComments: "eof",
  logLevel: "warning",
});

const read = (name) => readFile(new URL(name, out), "utf8");
for (const [i, css] of (await lower(await Promise.all(sheets.map(read)))).entries()) {
  await writeFile(new URL(sheets[i], out), (await transform(css, { loader: "css", minify: true, target })).code);
}

const tooNew = [];
for (const name of await readdir(out)) {
  const find = { js: newInScript, css: newInStyle }[name.split(".").pop()];
  const features = find?.(await read(name)).filter((feature) => !optional.has(feature)) ?? [];
  if (features.length > 0) tooNew.push(`${name} uses ${features.join(", ")}`);
}
if (tooNew.length > 0) {
  await rm(new URL(sheets[0], out)); // make must not take this build for done
  console.error(`too new for ${target.join(", ")}: do without it, or guard it and list it in build/optional.mjs`);
  console.error(tooNew.join("\n"));
  process.exit(1);
}

await copyFile(createRequire(import.meta.url).resolve("zxing-wasm/reader/zxing_reader.wasm"), new URL("zxing.wasm", out));

for (const name of (await readdir(out)).sort()) {
  if (name === ".gitignore") continue;
  const content = await readFile(new URL(name, out));
  const small = brotliCompressSync(content, { params: { [constants.BROTLI_PARAM_QUALITY]: 11 } });
  await writeFile(new URL(`${name}.br`, out), small);
  await writeFile(new URL(`${name}.gz`, out), gzipSync(content, { level: 9 }));
  console.log(`${name.padEnd(16)} ${String(content.length).padStart(7)} bytes, ${String(small.length).padStart(6)} compressed`);
}
