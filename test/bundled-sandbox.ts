// Loaded before test files: the sandbox's processes start from the bundle, as they do where it's installed. They may keep no compiled
// code, so from source each of them would strip types for longer than most programs run.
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
