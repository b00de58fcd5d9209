// Removes all URLs from the package-lock.json of the working directory. Each build may use its
// own registry; the hashes fix the content of the packages.
import { readFile, writeFile } from "node:fs/promises";

const file = "package-lock.json";
const lock = JSON.parse(await readFile(file, "utf8"));
for (const entry of Object.values(lock.packages)) {
  delete entry.resolved;
  delete entry.funding;
}
await writeFile(file, `${JSON.stringify(lock, null, 2)}\n`);
