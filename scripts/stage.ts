// Builds the package `quorate` without packing it. `quorate create` runs this in a checkout.
import { buildCommand } from "./lib/command.ts";
import { ensureBuilt } from "./web.ts";

const [folder] = process.argv.slice(2);
if (folder === undefined || folder.startsWith("-")) {
  console.error("usage: node scripts/stage.ts <new folder>");
  process.exit(2);
}

await ensureBuilt(console.error);
await buildCommand(folder);
