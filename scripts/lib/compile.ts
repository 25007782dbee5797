// How to run TypeScript 7.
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
