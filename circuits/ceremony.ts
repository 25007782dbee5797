// `quorate ceremony` in a clone. It also writes the verifiers' sources, and checks the ceremonies that earlier versions
// closed, whose verifiers came from the compiler.
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Hex } from "viem";
import { check, close, contribute } from "../packages/cli/src/ceremony/actions.ts";
import { getFinalPath } from "../packages/cli/src/ceremony/folder.ts";
import type { BuildVerifier } from "../packages/cli/src/ceremony/publication.ts";
import { createProcessOutput } from "../packages/cli/src/framework/action.ts";
import { endWorkers, exportVerifier } from "../scripts/circuits/compile.ts";
import { type Instance, readConfig } from "../scripts/circuits/config.ts";
import { unpackArtifacts } from "../scripts/circuits/stored.ts";
import { verifierSource } from "../scripts/circuits/verifier.ts";
import { isMain, readOptions } from "../scripts/lib/check.ts";
import { root } from "../scripts/lib/workspace.ts";
import { compile } from "../scripts/verify/solidity.ts";

const USAGE = `usage: node circuits/ceremony.ts contribute <folder> --name <you> [--phase1 <file> --hash <blake2b>] [--own-randomness <file>]
       node circuits/ceremony.ts check <folder>
       node circuits/ceremony.ts close <folder> --beacon <hex>

See docs/operate/trusted-setup.md.`;

/** As for the markets. */
const OPTIMIZER = { enabled: true, runs: 100 };
const { instances } = readConfig();

/** The verifier of a circuit under the keys of a ceremony, which takes every chain. */
export const verifierOf = async (instance: Instance, zkey: string): Promise<string> =>
  verifierSource(await exportVerifier(zkey), instance, "circuits/ceremony.ts");

const compileVerifier: BuildVerifier = async ({ circuit, path }) => {
  const instance = instances.find(({ name }) => name === circuit) as Instance;
  const sources = { [`${instance.verifier}.sol`]: await verifierOf(instance, path) };
  const name = `${instance.verifier}.sol:${instance.verifier}`;

  const contract = compile([name], new Map(Object.entries(sources)), OPTIMIZER).get(name)?.contract;
  return { ...(contract as Record<"bytecode" | "deployedBytecode", Hex>), sources };
};

async function writeSources(folder: string): Promise<void> {
  for (const instance of instances) {
    const source = await verifierOf(instance, getFinalPath(folder, `${instance.name}.zkey`));
    writeFileSync(getFinalPath(folder, `${instance.verifier}.sol`), source);
  }
}

async function main(): Promise<void> {
  const text = { type: "string" } as const;
  const options = readOptions(USAGE, { name: text, phase1: text, hash: text, "own-randomness": text, beacon: text });
  const { positionals, name, phase1, hash, "own-randomness": ownRandomness, beacon } = options;
  const [command, folder] = positionals;

  unpackArtifacts();
  const home = join(root, ".cache", "ceremony");
  const context = { home, output: createProcessOutput(false), signal: new AbortController().signal };

  if (command === "contribute" && folder !== undefined && name !== undefined) {
    await contribute(context, folder, { name, phase1, hash, ownRandomness });
  } else if (command === "check" && folder !== undefined) {
    await check(context, folder, { compileVerifier });
  } else if (command === "close" && folder !== undefined && beacon !== undefined) {
    await close(context, folder, { beacon });
    await writeSources(folder);
  } else {
    console.error(USAGE);
    process.exitCode = 64;
  }
}

if (isMain(import.meta.url)) {
  try {
    await main();
  } catch (error) {
    console.error((error as Error).message);
    process.exitCode = 1;
  } finally {
    await endWorkers();
  }
}
