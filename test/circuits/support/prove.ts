// Proofs by snarkjs itself, made once for each key and example.
import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { type Groth16Proof, groth16 } from "snarkjs";
import { sha256 } from "../../../scripts/circuits/compile.ts";
import { root } from "../../../scripts/lib/workspace.ts";
import type { Inputs } from "./witness.ts";

type Proved = { readonly proof: Groth16Proof; readonly publicSignals: readonly string[] };

/** Proves, unless that was done with the same files and inputs. The workers of snarkjs stay: see `endWorkers`. */
export async function proveOnce(wasm: string, zkey: string, inputs: Inputs): Promise<Proved> {
  const given = JSON.stringify(inputs, (_, value) => (typeof value === "bigint" ? value.toString() : value));
  const name = sha256([readFileSync(wasm), readFileSync(zkey), given].map(sha256).join());
  const file = join(root, ".cache", "proofs", `${name}.json`);
  if (!existsSync(file)) {
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(`${file}.${process.pid}`, JSON.stringify(await groth16.fullProve(JSON.parse(given), wasm, zkey)));
    renameSync(`${file}.${process.pid}`, file);
  }
  return JSON.parse(readFileSync(file, "utf8")) as Proved;
}
