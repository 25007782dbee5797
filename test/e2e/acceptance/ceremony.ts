// Three contributors make keys, and the deployed verifier accepts a proof made with them.
import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { brotliCompressSync } from "node:zlib";
import { scorecardVerifierArtifact } from "@quorate/abi/artifacts";
import { CIRCUITS } from "@quorate/proofs/internal";
import { groth16 } from "snarkjs";
import { createPublicClient, http } from "viem";
import { compileCircuit, endWorkers } from "../../../scripts/circuits/compile.ts";
import { mainOf, readConfig } from "../../../scripts/circuits/config.ts";
import { root } from "../../../scripts/lib/workspace.ts";
import { small } from "../../integration/circuits/small.ts";
import type { User } from "../support/user.ts";
import { voteForKeys } from "./new-keys.ts";
import { openTerminal, type Terminal } from "./terminal.ts";

const NAMES = ["Fennel Farm", "Sorrel: Street\nand sons", "Ümit"];
const BEACON = "c0ffee".repeat(8);
const UNSAFE = /Unsafe keys: their ceremony used the development phase 1/;

export async function runCeremony(
  user: User,
  { rpc, token }: { rpc: readonly string[]; token: string },
): Promise<void> {
  const terminal = openTerminal(user, "ceremony");
  const { run, read } = terminal;
  const wasm = await shrinkCircuits(user);
  await makeKeys(terminal);

  const settings = `--rpc ${rpc[0]} --token ${token} --relay ${rpc[0]}`;
  const deployed = await run(`quorate network deploy own ${settings} --ceremony keys --yes 2>&1`);
  assert.match(deployed, UNSAFE);
  assert.match(deployed, /keys follow from its contributions/);
  assert.doesNotMatch(deployed, /verifying \S+\.zkey/, "the passed check is remembered");
  const joined = await run(`quorate network add own --file own.network.json --rpc ${rpc[0]} --home member 2>&1`);
  assert.match(joined, /by "Fennel Farm", "Sorrel: Street and sons", "Ümit"\./);
  assert.match(joined, UNSAFE);
  assert.doesNotMatch(joined, /can't rebuild/);

  const zkey = join(user.folder, "ceremony", "keys", "final", "scorecard.zkey");
  const { proof } = await groth16.fullProve({ in: 5 }, wasm, zkey).finally(endWorkers);
  const toWords = (point: readonly string[]): bigint[] => point.slice(0, 2).map(BigInt);
  const points = [
    toWords(proof.pi_a),
    proof.pi_b.slice(0, 2).map((pair) => toWords(pair).reverse()),
    toWords(proof.pi_c),
  ];
  const verify = (signals: readonly bigint[]) =>
    createPublicClient({ transport: http(rpc[0]) }).readContract({
      address: JSON.parse(read("own.network.json")).verifierAddresses.scorecard,
      abi: scorecardVerifierArtifact.abi,
      functionName: "verifyProof",
      args: [...points, signals] as never,
    });
  assert.deepEqual([await verify([1n, 0n, 1n, 0n]), await verify([1n, 1n, 1n, 0n])], [true, false]);

  await voteForKeys(user, rpc[0] as string, join(user.folder, "ceremony", "keys"));
  await rejectTampering(terminal);
}

/** The real circuits' keys take many minutes. Only a ceremony reads these files. Returns the witness calculator. */
async function shrinkCircuits({ installation }: User): Promise<string> {
  const { r1cs, wasm } = await compileCircuit(mainOf(small));
  for (const circuit of CIRCUITS) {
    const file = join(installation, "packages", "proofs", "artifacts", `${circuit}.r1cs.br`);
    assert.ok(readFileSync(file).equals(readFileSync(join(root, "circuits", "keys", `${circuit}.r1cs.br`))));
    writeFileSync(file, brotliCompressSync(readFileSync(r1cs)));
  }
  return wasm;
}

async function makeKeys({ run }: Terminal): Promise<void> {
  const { phase1 } = readConfig().setup;
  const file = join(root, "node_modules", phase1.package, phase1.path);
  const hash = createHash("blake2b512").update(readFileSync(file)).digest("hex");

  const published: unknown[] = [];
  for (const [index, name] of NAMES.entries()) {
    const start = index === 0 ? `--phase1 "${file}" --hash ${hash}` : "";
    const printed = await run(`quorate ceremony contribute keys --name "${name}" ${start} --home home${index} --json`);
    published.push(JSON.parse(printed).added.scorecard);
  }
  assert.match(await run(`quorate ceremony close keys --beacon 0x${BEACON} --home home0 2>&1`), UNSAFE);

  const [, { contributions }] = JSON.parse(await run("quorate ceremony check keys --json")).circuits;
  assert.deepEqual(contributions.slice(0, 3), published);
  assert.equal(contributions[3].beacon, BEACON);
}

async function rejectTampering({ run, read, write }: Terminal): Promise<void> {
  assert.match(await run("quorate ceremony contribute keys --name Late 2>&1", 2), /is closed/);

  const contract = "keys/final/scorecard.verifier.json";
  write(contract, read(contract).replace('"0x63', '"0x62'));
  assert.match(await run("quorate ceremony check keys 2>&1", 2), /scorecard\.verifier\.json doesn't follow/);

  // A contributor passes on a key that they made alone.
  const foreign = join(root, "packages", "proofs", "artifacts", "sealed-answer.zkey");
  await run(`rm -r keys/final; cp "${foreign}" keys/sealed-answer/0004.zkey`);
  assert.match(await run("quorate ceremony contribute keys --name Next 2>&1", 2), /0004\.zkey can't be used/);
}
