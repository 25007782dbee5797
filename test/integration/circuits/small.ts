// A tiny circuit with four public signals, like the query circuits, so that its keys and proofs are fast.
import { copyFileSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { CIRCUITS } from "@quorate/proofs/internal";
import { compileCircuit, makeDevelopmentKeys, sha256 } from "../../../scripts/circuits/compile.ts";
import { type Instance, mainOf, readConfig } from "../../../scripts/circuits/config.ts";

/** Its input `in` is below 16, and its signals are the bits of that, lowest first. */
export const small: Instance = {
  name: "small",
  file: "circomlib/circuits/bitify.circom",
  template: "Num2Bits",
  parameters: [4n],
  publicSignals: ["a", "b", "c", "d"],
  freeInputs: [],
  maxConstraints: 10,
  verifier: "SmallVerifier",
};

/** Fills a prover's folder of artifacts with it, under the name of every circuit. */
export async function writeSmallArtifacts(folder: string): Promise<void> {
  const circuit = await compileCircuit(mainOf(small));
  const { zkey, verificationKey } = await makeDevelopmentKeys(circuit, readConfig().setup);
  const published = JSON.stringify({ ...verificationKey, provingKeySha256: sha256(readFileSync(zkey)) });
  for (const name of CIRCUITS) {
    copyFileSync(circuit.wasm, join(folder, `${name}.wasm`));
    copyFileSync(zkey, join(folder, `${name}.zkey`));
    writeFileSync(join(folder, `${name}.json`), published);
  }
}
