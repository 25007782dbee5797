// Verifies one real proof per circuit in JavaScript and with the generated contract, and checks its recorded gas.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { after, before, describe, test } from "node:test";
import { getBytes } from "ethers";
import { network } from "hardhat";
import { type Groth16Proof, groth16, type VerificationKey } from "snarkjs";
import { compileCircuit, endWorkers, makeDevelopmentKeys } from "../../../scripts/circuits/compile.ts";
import { type Instance, mainOf, readConfig } from "../../../scripts/circuits/config.ts";
import { root } from "../../../scripts/lib/workspace.ts";
import { type Example, scorecard, sealedAnswer } from "../../circuits/support/reference.ts";
import { P } from "../../circuits/support/witness.ts";
import { madeOnce } from "../../made-once.ts";

/** Modulus of the coordinates. */
const Q = 21888242871839275222246405745257275088696311157297823662689037894645226208583n;
const GAS_TARGET = 209_500;

type KeyFile = {
  readonly constraints: number;
  readonly publicSignals: readonly string[];
  readonly verificationKey: VerificationKey;
};
type Vectors = Readonly<
  Record<
    string,
    { readonly constraints: number; readonly publicSignals: readonly string[]; readonly verifyGas: number }
  >
>;

const readJson = <T>(path: string): T => JSON.parse(readFileSync(join(root, path), "utf8")) as T;
const vectors = readJson<{ readonly circuits: Vectors }>("test/vectors/circuits.json").circuits;

let chain: Awaited<ReturnType<typeof network.create>>;
before(async () => {
  chain = await network.create();
});
after(async () => {
  await chain.close();
  await endWorkers();
});

type Points = readonly [a: readonly bigint[], b: readonly (readonly bigint[])[], c: readonly bigint[]];

/** Points as the contract takes them: affine, the halves of B's coordinates the other way round. */
function getPoints({ pi_a, pi_b, pi_c }: Groth16Proof): Points {
  const affine = (point: readonly string[]): bigint[] => point.slice(0, 2).map(BigInt);
  return [affine(pi_a), pi_b.slice(0, 2).map((pair) => affine(pair).reverse()), affine(pi_c)];
}

/** (−A, −B, C): other bytes, the same statement. */
function negated(proof: Groth16Proof): Groth16Proof {
  const minus = (value: string | undefined): string => ((Q - BigInt(value ?? 0)) % Q).toString();
  const [ax = "", ay, az = ""] = proof.pi_a;
  const [bx = [], by = [], bz = []] = proof.pi_b;
  return { ...proof, pi_a: [ax, minus(ay), az], pi_b: [bx, by.map(minus), bz] };
}

function suite(instance: Instance, { inputs, signals }: Example): void {
  describe(instance.name, () => {
    const key = readJson<KeyFile>(`circuits/keys/${instance.name}.json`);
    let proof: Groth16Proof;
    let publicSignals: readonly string[];
    let verifier: Awaited<ReturnType<typeof chain.ethers.deployContract>>;
    const onChain = (points: Points, values: readonly bigint[]): Promise<boolean> =>
      verifier.getFunction("verifyProof").staticCall(...points, values) as Promise<boolean>;

    before(async () => {
      const circuit = await compileCircuit(mainOf(instance));
      const { zkey } = await makeDevelopmentKeys(circuit, readConfig().setup);
      const given = JSON.stringify(inputs, (_, value) => (typeof value === "bigint" ? value.toString() : value));
      ({ proof, publicSignals } = await madeOnce([readFileSync(circuit.wasm), readFileSync(zkey), given], () =>
        groth16.fullProve(JSON.parse(given), circuit.wasm, zkey),
      ));
      verifier = await chain.ethers.deployContract(instance.verifier);
    });

    test("has the recorded constraints and public signals", () => {
      const record = vectors[instance.name];
      assert.deepEqual([key.constraints, key.publicSignals], [record?.constraints, record?.publicSignals]);
      assert.deepEqual(instance.publicSignals, record?.publicSignals);
      assert.equal(key.verificationKey.nPublic, 4);
    });

    test("a proof verifies in JavaScript and on chain, for the signals of the reference", async () => {
      assert.deepEqual(publicSignals.map(BigInt), signals);
      assert.equal(await groth16.verify(key.verificationKey, publicSignals, proof), true);
      assert.equal(await onChain(getPoints(proof), signals), true);
    });

    test("rejects any changed signal", async () => {
      for (const n of signals.keys()) {
        const changed = signals.with(n, ((signals[n] ?? 0n) + 1n) % P);
        assert.equal(await groth16.verify(key.verificationKey, changed.map(String), proof), false);
        assert.equal(await onChain(getPoints(proof), changed), false);
      }
    });

    test("a signal with the modulus added is refused in JavaScript and on chain", async () => {
      for (const n of signals.keys()) {
        const changed = signals.with(n, (signals[n] ?? 0n) + P);
        assert.equal(await groth16.verify(key.verificationKey, changed.map(String), proof), false);
        assert.equal(await onChain(getPoints(proof), changed), false);
      }
    });

    test("(−A, −B, C) also verifies, so proof bytes can't serve as an ID", async () => {
      const other = negated(proof);
      assert.notDeepEqual(getPoints(other), getPoints(proof));
      assert.equal(await groth16.verify(key.verificationKey, publicSignals, other), true);
      assert.equal(await onChain(getPoints(other), signals), true);
    });

    test("a proof with one negated point, swapped points or points off the curve is refused on chain", async () => {
      const [a, b, c] = getPoints(proof);
      const [, ay = 0n] = a;
      // snarkjs' own verifier computes q − y modulo 2^256, and takes this y for the other.
      const wrapped = ((ay + 2n ** 256n) % Q) + Q;
      for (const points of [
        [a.with(1, wrapped), b, c],
        [a.with(1, Q - ay), b, c],
        [c, b, a],
        [a.with(1, ay + 1n), b, c],
        [[0n, 0n], b, c],
      ] satisfies Points[]) {
        assert.equal(await onChain(points, signals), false);
      }
    });

    test("verification costs the recorded gas", async () => {
      const [sender] = await chain.ethers.getSigners();
      const data = verifier.interface.encodeFunctionData("verifyProof", [...getPoints(proof), signals]);
      const sent = await sender?.sendTransaction({ to: await verifier.getAddress(), data });
      const receipt = await sent?.wait();
      assert.equal(receipt?.status, 1);
      const intrinsic = getBytes(data).reduce((sum, byte) => sum + (byte === 0 ? 4 : 16), 21_000);
      const gas = Number(receipt?.gasUsed) - intrinsic;
      assert.ok(gas <= GAS_TARGET, `${gas} gas`);
      assert.equal(gas, vectors[instance.name]?.verifyGas);
    });

    test("the verifier uses development keys, so it only deploys on a local chain", async () => {
      const local = await network.create({ override: { chainId: 1_337 } });
      await local.ethers.deployContract(instance.verifier);
      await local.close();
      for (const chainId of [1, 10, 31_338]) {
        const other = await network.create({ override: { chainId } });
        await assert.rejects(other.ethers.deployContract(instance.verifier), /DevelopmentKeys/);
        await other.close();
      }
    });
  });
}

const EXAMPLES: Readonly<Record<string, Example>> = { "sealed-answer": sealedAnswer(), scorecard: scorecard() };
for (const instance of readConfig().instances) suite(instance, EXAMPLES[instance.name] as Example);
