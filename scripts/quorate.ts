#!/usr/bin/env node
// The command line of this checkout, from a bundle of the current sources. Setup links this file as `quorate-dev`, where
// the launcher (packages/cli/bin/quorate.mjs) looks for it.
import { enableCompileCache } from "node:module";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { currentPrograms } from "./lib/programs.ts";
import { root } from "./lib/workspace.ts";

/** In a read-only checkout the sources run as they are, which takes longer. */
async function findMain(): Promise<string> {
  try {
    return join(await currentPrograms(), "main.js");
  } catch (error) {
    if ((error as NodeJS.ErrnoException).syscall === undefined) throw error;
    return join(root, "packages", "cli", "src", "main.ts");
  }
}

enableCompileCache();
const main = await findMain();
process.setSourceMapsEnabled(true);
await import(pathToFileURL(main).href);
