import type { Package } from "@quorate/core";
import { getCarriedFallback, type LoadedFallback } from "../jobs/fallback.ts";
import { cacheFolder } from "./cache-folder.ts";
import { importRuntimes } from "./import-runtimes.ts";
import { SOURCE_SPELLING } from "./spelling.ts";
import type { OptionSpelling, ProgramSource } from "./types.ts";

/** The other interpreter that a preview tries, for a script that chooses none by `runtime` or its header. */
export async function loadFallback(
  pkg: Package,
  runtime: ProgramSource["runtime"],
  spelling: OptionSpelling = SOURCE_SPELLING,
): Promise<LoadedFallback | undefined> {
  const carried = getCarriedFallback(pkg);
  if (carried !== undefined) return carried;

  const runtimes = await importRuntimes();
  return runtimes?.findFallback(pkg, {
    runtime,
    load: ({ name }) => runtimes.loadRuntime(name, cacheFolder()),
    spellOption: (name) => spelling.option("runtime", name),
  });
}
