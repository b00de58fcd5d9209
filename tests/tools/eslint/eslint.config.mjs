// make lint applies these rules. None of them needs types: tsc checks those.
//
// This package is apart from ui/, because typescript-eslint parses with TypeScript 6 and ui/ has TypeScript 7.
import js from "@eslint/js";
import { defineConfig } from "eslint/config";
import ts from "typescript-eslint";

export default defineConfig(js.configs.recommended, ts.configs.recommended, {
  rules: { "@typescript-eslint/no-unused-vars": ["error", { argsIgnorePattern: "^_" }] },
});
