// Preloaded before test files, so that sandbox processes start from the bundle as in an installation. They can't cache
// compiled code, so stripping types from source would take longer than most programs run.
import { registerHooks } from "node:module";
import { currentPrograms, placeInSandbox } from "../scripts/lib/programs.ts";

const bundle = await currentPrograms();

registerHooks({
  load(url, context, next) {
    const loaded = next(url, context);
    const [, inside] = /\/packages\/sandbox\/src\/(.+)\.ts$/.exec(url) ?? [];
    const text = inside === undefined ? "" : String(loaded.source);
    const startsChild = inside !== undefined && text.includes('child.ts"');
    return startsChild ? { ...loaded, source: placeInSandbox(bundle, text, inside) } : loaded;
  },
});
