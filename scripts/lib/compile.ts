// Runs TypeScript 7 on package files with a custom configuration.
import { spawnSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { root } from "./workspace.ts";

/** The compiler command, without the project. Single-threaded, because threads would duplicate each other's work. */
export const TSC: readonly string[] = [
  join(root, "node_modules/typescript-native/bin/tsc"),
  "--singleThreaded",
  "--pretty",
  "false",
  "-p",
];

/** Compiles with a configuration that extends the repository's and is kept in a subfolder. Returns the errors. */
export function compile(folder: string, config: object): readonly string[] {
  writeFileSync(
    join(folder, "tsconfig.json"),
    JSON.stringify({ extends: join(root, "tsconfig.base.json"), ...config }),
  );
  const { stdout, stderr, status } = spawnSync(process.execPath, [...TSC, folder], { encoding: "utf8" });
  const errors = stdout.split("\n").filter((line) => line.includes("error TS"));
  return status !== 0 && errors.length === 0 ? [`the compiler failed: ${stdout}${stderr}`] : errors;
}
