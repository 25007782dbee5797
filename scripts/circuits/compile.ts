// Circuits and their keys for development, kept in the build cache.
import { createHash } from "node:crypto";
import { existsSync, globSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { type VerificationKey, zKey } from "snarkjs";
import { buildCached } from "../build/cache.ts";
import { readManifest, root } from "../lib/workspace.ts";
import { runCircom } from "./circom.ts";
import type { DevelopmentSetup } from "./config.ts";

/** Paths of a compiled circuit. */
export type Compiled = {
  /** Constraint system. */
  readonly r1cs: string;
  /** Witness calculator. */
  readonly wasm: string;
  /** CommonJS module that runs it, as the compiler writes it. */
  readonly calculator: string;
  /** Names of wires; made at level 0 only, where each signal is a wire. */
  readonly symbols: string;
};
/** Keys of a circuit: the path of the proving key, and the verifier as snarkjs writes it. */
export type Keys = { readonly zkey: string; readonly verificationKey: VerificationKey; readonly solidity: string };

/** SHA-256, 64 hex digits. */
export const sha256 = (content: Uint8Array | string): string => createHash("sha256").update(content).digest("hex");
/** Version of an installed package. */
export const versionOf = (name: string): string => readManifest(join(root, "node_modules", name)).version;

/** The code that runs the tools, and the arithmetic that snarkjs may be patched with, are inputs of every build. */
const BUILD_CODE: readonly string[] = [
  "scripts/circuits/{compile,circom,circom-thread}.ts",
  "packages/proofs/src/prover/{curve,wasm/*}.ts",
]
  .flatMap((pattern) => globSync(pattern, { cwd: root }).sort())
  .map((file) => readFileSync(join(root, file), "utf8"));

/** The sources that a text includes, followed, with their names; those of circomlib stand under its version. */
function includedSources(text: string, seen: Map<string, string> = new Map()): ReadonlyMap<string, string> {
  for (const [, file = ""] of text.matchAll(/^include "([^"]+)";/gm)) {
    const path = join(root, "circuits/src", file);
    if (seen.has(file) || !existsSync(path)) continue;
    seen.set(file, readFileSync(path, "utf8"));
    includedSources(seen.get(file) ?? "", seen);
  }
  return seen;
}

/** Compiles a source with `component main`. Deployed circuits use optimization level 2. */
export async function compileCircuit(main: string, level: 0 | 1 | 2 = 2): Promise<Compiled> {
  const sources = includedSources(main);
  const parts = [...sources].sort(([a], [b]) => (a < b ? -1 : 1)).flat();
  const inputs = [main, level === 0 ? "O0 sym" : `O${level}`, versionOf("circom2"), versionOf("circomlib"), ...parts];
  const folder = await buildCached("circom", [...BUILD_CODE, ...inputs], async (into) => {
    writeFileSync(join(into, "main.circom"), main);
    const paths = ["-l", "circuits/src", "-l", "node_modules"];
    const options = ["--r1cs", "--wasm", `--O${level}`, ...(level === 0 ? ["--sym"] : []), "-o", "work"];
    await runCircom(["work/main.circom", ...options, ...paths], into);
    if (!isDeepStrictEqual(includedSources(main), sources))
      throw new Error("A circuit changed while it was being compiled. Try again.");
  });
  const [r1cs, symbols] = [join(folder, "main.r1cs"), join(folder, "main.sym")];
  const [wasm, calculator] = [join(folder, "main_js/main.wasm"), join(folder, "main_js/witness_calculator.js")];
  return { r1cs, wasm, calculator, symbols };
}

/**
 * What the beacon of a circuit's phase 2 is the hash of. It names the constraint system: under one beacon two versions of a circuit can have
 * the same verification key, and a proof of the one would pass for the other.
 */
export const beaconTextOf = ({ r1cs }: Compiled, { phase2 }: DevelopmentSetup): string =>
  `${phase2.beaconText}/${sha256(readFileSync(r1cs))}`;

/** The verifier of a proving key, as snarkjs writes it. */
export const exportVerifier = (zkey: string): Promise<string> =>
  zKey.exportSolidityVerifier(zkey, {
    groth16: readFileSync(join(root, "node_modules/snarkjs/templates/verifier_groth16.sol.ejs"), "utf8"),
  });

/**
 * Makes the keys of a circuit: Groth16 over the prepared phase 1, and a phase 2 of one beacon, which is public, so anybody can forge proofs. A
 * contribution would mix in fresh randomness, and no clone could rebuild the key that the repository states.
 */
export async function makeDevelopmentKeys(circuit: Compiled, setup: DevelopmentSetup): Promise<Keys> {
  const { phase1, phase2 } = setup;
  const beaconText = beaconTextOf(circuit, setup);
  const inputs = [
    phase1.sha256,
    beaconText,
    `${phase2.iterationsExponent}`,
    versionOf("snarkjs"),
    versionOf("ffjavascript"),
  ];
  const folder = await buildCached("keys", [...BUILD_CODE, ...inputs], async (into) => {
    const powers = join(root, "node_modules", phase1.package, phase1.path);
    if (sha256(readFileSync(powers)) !== phase1.sha256)
      throw new Error(`${powers} does not have the SHA-256 of circuits.json: install the packages again`);
    const [first, final] = [join(into, "first.zkey"), join(into, "final.zkey")];
    if ((await zKey.newZKey(circuit.r1cs, powers, first)) === -1)
      throw new Error("snarkjs refused the circuit: it does not fit the phase 1 file");
    await zKey.beacon(first, final, "development", sha256(beaconText), phase2.iterationsExponent);
    rmSync(first);
    writeFileSync(join(into, "verification-key.json"), JSON.stringify(await zKey.exportVerificationKey(final)));
    writeFileSync(join(into, "verifier.sol"), await exportVerifier(final));
  });
  const read = (name: string): string => readFileSync(join(folder, name), "utf8");
  return {
    zkey: join(folder, "final.zkey"),
    verificationKey: JSON.parse(read("verification-key.json")) as VerificationKey,
    solidity: read("verifier.sol"),
  };
}

/** Ends the workers of snarkjs, which would keep the process. */
export async function endWorkers(): Promise<void> {
  await (globalThis as { curve_bn128?: { terminate(): Promise<void> } }).curve_bn128?.terminate();
}
