// Runs TypeScript 7 over files of packages in a way of its own.
import { spawnSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { root } from "./workspace.ts";

/** The compiler and its options, up to the project. Several threads would each check what the others do. */
export const TSC: readonly string[] = [
  join(root, "node_modules/typescript-native/bin/tsc"),
  "--singleThreaded",
  "--pretty",
  "false",
  "-p",
];

/** Compiles with a configuration on top of the repository's, kept in a folder below it; tells the errors. */
export function compile(folder: string, config: object): readonly string[] {
  writeFileSync(
    join(folder, "tsconfig.json"),
    JSON.stringify({ extends: join(root, "tsconfig.base.json"), ...config }),
  );
  const { stdout, stderr, status } = spawnSync(process.execPath, [...TSC, folder], { encoding: "utf8" });
  const errors = stdout.split("\n").filter((line) => line.includes("error TS"));
  return status !== 0 && errors.length === 0 ? [`the compiler failed: ${stdout}${stderr}`] : errors;
}
