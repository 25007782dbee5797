// The built-in prover replaces arithmetic inside snarkjs' curve library. Verifying a proof doesn't show that it's
// blinded correctly, so this compares it with the proof that unmodified snarkjs makes from the same randomness.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { after, type TestContext, test } from "node:test";
import { FIELD_MODULUS } from "@quorate/proofs/internal";
import { WitnessCalculatorBuilder } from "circom_runtime";
import * as snarkjsModule from "snarkjs";
import { type Field, loadCurve } from "../../../packages/proofs/src/prover/curve.ts";
import { proveGroth16, readProvingKey } from "../../../packages/proofs/src/prover/groth16.ts";
import { compileCircuit, endWorkers, makeDevelopmentKeys } from "../../../scripts/circuits/compile.ts";
import { mainOf, readConfig } from "../../../scripts/circuits/config.ts";
import { small } from "./small.ts";

type CurveOptions = { readonly singleThread: true };
/** The two scalars that blind a Groth16 proof. */
type Blinding = readonly [r: bigint, s: bigint];

const snarkjs = snarkjsModule as unknown as {
  readonly curves: { getCurveFromName(name: string, options: CurveOptions): Promise<{ readonly Fr: Field }> };
  readonly groth16: {
    prove(key: Uint8Array, witness: Uint8Array, logger: undefined, options: CurveOptions): Promise<unknown>;
  };
};

/** In single-threaded mode, snarkjs builds a new curve instead of using the shared one that the prover patches. */
const UNPATCHED: CurveOptions = { singleThread: true };

async function proveWithSnarkjs(t: TestContext, key: Uint8Array, witness: Uint8Array, blinding: Blinding) {
  const { Fr } = await snarkjs.curves.getCurveFromName("bn128", UNPATCHED);
  const scalars = [...blinding];
  const random = t.mock.method(Object.getPrototypeOf(Fr), "random", () => Fr.e(scalars.shift() ?? assert.fail()));
  const result = await snarkjs.groth16.prove(key, witness, undefined, UNPATCHED);
  random.mock.restore();
  return result;
}

async function proveWithBuiltIn(t: TestContext, key: Uint8Array, witness: Uint8Array, blinding: Blinding) {
  const curve = await loadCurve();
  const scalars = [...blinding];
  // The prover reads 32 little-endian bytes and drops the two lowest bits.
  const random = t.mock.method(crypto, "getRandomValues", () =>
    Buffer.from(((scalars.shift() ?? assert.fail()) << 2n).toString(16).padStart(64, "0"), "hex").reverse(),
  );
  const result = await proveGroth16(curve, readProvingKey(key), witness);
  random.mock.restore();
  return result;
}

after(endWorkers);

test("the built-in prover makes the same proof as unmodified snarkjs from the same randomness", async (t) => {
  // Unlike the bits of the small circuit, a hash has full-size private signals, which reach every window in G1 and G2.
  const circuit = await compileCircuit(
    mainOf({ ...small, file: "circomlib/circuits/poseidon.circom", template: "Poseidon", parameters: [1n] }),
  );
  const key = new Uint8Array(readFileSync((await makeDevelopmentKeys(circuit, readConfig().setup)).zkey));
  // Making keys leaves an unpatched shared curve, which loadCurve would reuse.
  await endWorkers();
  const calculator = await WitnessCalculatorBuilder(readFileSync(circuit.wasm), { memorySize: 1 });
  const witness = await calculator.calculateWTNSBin({ inputs: [42n] }, true);

  const blindings: readonly Blinding[] = [
    [3n ** 159n, 5n ** 109n],
    [FIELD_MODULUS - 1n, 1n],
  ];
  const proofs: unknown[] = [];
  for (const blinding of blindings) {
    const proof = await proveWithBuiltIn(t, key, witness, blinding);
    assert.deepEqual(proof, await proveWithSnarkjs(t, key, witness, blinding));
    proofs.push(proof);
  }
  assert.notDeepEqual(proofs[0], proofs[1]);
});
