// A plugin for hardhat.config.ts that keeps solc's output in the build cache.
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { gunzipSync, gzipSync } from "node:zlib";
import type { HardhatPlugin } from "hardhat/types/plugins";
import type { CompilerInput, CompilerOutput } from "hardhat/types/solidity";
import { buildCached } from "./cache.ts";

const OUTPUT = "output.json.gz";

/** Compiles each input once per compiler version. A failure isn't kept, since its cause may be the machine. */
export async function compileCached(
  version: string,
  input: CompilerInput,
  compile: () => Promise<CompilerOutput>,
): Promise<CompilerOutput> {
  const wrapper = readFileSync(new URL("./soljson.ts", import.meta.url), "utf8");
  let compiled: CompilerOutput | undefined;

  try {
    const entry = await buildCached("solc", [version, wrapper, JSON.stringify(input)], async (folder) => {
      compiled = await compile();
      if (compiled.errors?.some(({ severity }) => severity === "error")) throw new Error("solc reported errors");
      writeFileSync(join(folder, OUTPUT), gzipSync(JSON.stringify(compiled), { level: 1 }));
    });
    return compiled ?? readOutput(entry) ?? (await compile());
  } catch (error) {
    // Hardhat prints the errors in an output.
    if (compiled !== undefined) return compiled;
    throw error;
  }
}

/** Deletes the entry if it's damaged. */
function readOutput(entry: string): CompilerOutput | undefined {
  try {
    return JSON.parse(gunzipSync(readFileSync(join(entry, OUTPUT))).toString());
  } catch {
    rmSync(entry, { recursive: true, force: true });
    return undefined;
  }
}

const plugin: HardhatPlugin = {
  id: "quorate-solc-cache",
  hookHandlers: {
    solidity: async () => ({
      default: async () => ({
        invokeSolc: (context, compiler, input, config, next) =>
          compileCached(compiler.longVersion, input, () => next(context, compiler, input, config)),
      }),
    }),
  },
};

export default plugin;
