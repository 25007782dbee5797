// Preloaded into the local market's processes. Their code is in the installation, but Hardhat and the market's other
// packages are in the user's cache, where Node wouldn't look.
import { readFileSync } from "node:fs";
import { createRequire, registerHooks } from "node:module";
import { join } from "node:path";
import { pathToFileURL } from "node:url";

const manifest = join(process.env.QUORATE_MARKET_FOLDER ?? "", "package.json");
const dist = new URL("../dist/", import.meta.url).href;
const names = Object.keys(JSON.parse(readFileSync(new URL("package.json", dist), "utf8")).devDependencies);

registerHooks({
  resolve(specifier, context, nextResolve) {
    const isMarketPackage = names.some((name) => `${specifier}/`.startsWith(`${name}/`));
    if (!isMarketPackage || !context.parentURL?.startsWith(dist)) return nextResolve(specifier, context);
    // `require` ignores a changed parent.
    if ([...context.conditions].includes("require"))
      return { url: pathToFileURL(createRequire(manifest).resolve(specifier)).href, shortCircuit: true };
    return nextResolve(specifier, { ...context, parentURL: pathToFileURL(manifest).href });
  },
});
