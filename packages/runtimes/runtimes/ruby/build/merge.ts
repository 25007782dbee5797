// Merges npm's Ruby with `main.c`, which stands in for the page that it expects around it: merge.ts RUBY MAIN TARGET
import { execFileSync } from "node:child_process";
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { dirname, join } from "node:path";
import binaryen from "binaryen";

const [ruby = "", main = "", target = ""] = process.argv.slice(2);

// What programs could ask of a page ends the run.
const page = new binaryen.Module();
const whole = binaryen.readBinary(readFileSync(ruby));
for (let index = 0; index < whole.getNumFunctions(); index += 1) {
  const { module, base, params, results } = binaryen.getFunctionInfo(whole.getFunctionByIndex(index));
  if (module !== "rb-js-abi-host" || base === null) continue;
  page.addFunction(base, params, results, [], page.unreachable());
  page.addFunctionExport(base, base);
}
whole.dispose();
writeFileSync(`${target}.page`, page.emitBinary());

const merge = join(dirname(createRequire(import.meta.url).resolve("binaryen")), "bin", "wasm-merge");
const parts = [ruby, "env", main, "canonical_abi", `${target}.page`, "rb-js-abi-host"];
const features = ["bulk-memory", "sign-ext", "nontrapping-float-to-int", "mutable-globals"];
const options = features.map((feature) => `--enable-${feature}`);
execFileSync(process.execPath, [merge, ...parts, ...options, "-o", target], { stdio: "inherit" });
rmSync(`${target}.page`);
