// Builds the package `quorate` in the folder given as the argument. scripts/prepare.mjs runs this.
import { join } from "node:path";
import { build } from "vite";
import { buildCommand } from "./command.ts";
import { root } from "./workspace.ts";

await build({ configFile: join(root, "packages", "web", "vite.config.ts"), logLevel: "error" });
await buildCommand(String(process.argv[2]));
