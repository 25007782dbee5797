// The verifiers that the command line builds without a compiler.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { scorecardVerifierArtifact } from "@quorate/abi/artifacts";
import { chains } from "@quorate/chain/internal";
import {
  developmentVerifiers,
  type ProofWords,
  parseVerificationKey,
  type Signals,
  verificationKeyOf,
} from "@quorate/proofs/internal";
import { createProver, proveSample } from "@quorate/proofs/internal/node";
import { keccak256 } from "viem";
import { buildCreationCode, buildVerifierCode } from "../../../packages/cli/src/ceremony/verifier-code.ts";
import { chooseKeys } from "../../../packages/cli/src/network/ceremony.ts";
import { mockProof, mockVerificationKey } from "../../../packages/receipt-check/src/mock/proofs.ts";
import { startAnvil } from "./anvil.ts";

const anvil = await startAnvil();
after(() => anvil.stop());

/** What a key's verifier says about a proof, alone and in a batch. */
async function verify(key: Parameters<typeof buildVerifierCode>[0], proof: ProofWords, signals: Signals) {
  const contract = { abi: scorecardVerifierArtifact.abi, code: buildCreationCode(buildVerifierCode(key)) };
  const [a, b0, b1, c] = [0, 2, 4, 6].map((start) => proof.slice(start, start + 2));
  const batch = [proof, signals].map((words) => [words, words]);
  return [
    await anvil.public.readContract({
      ...contract,
      functionName: "verifyProof",
      args: [a, [b0, b1], c, signals] as never,
    }),
    await anvil.public.readContract({ ...contract, functionName: "verifyProofs", args: batch as never }),
  ];
}

test("a verifier built for a key accepts that key's proofs, and no others", async (t) => {
  const prover = await createProver();
  t.after(() => prover.close());
  const { proof, signals } = await proveSample(prover);

  // One word of this key starts with a zero byte.
  const key = verificationKeyOf("sealed-answer");
  assert.deepEqual(await verify(key, proof, signals), [true, true]);
  assert.deepEqual(await verify(key, mockProof(signals), signals), [false, false]);

  // This one has another phase 1.
  const other = parseVerificationKey(mockVerificationKey());
  assert.deepEqual(await verify(other, mockProof(signals), signals), [true, true]);
  assert.deepEqual(await verify(other, proof, signals), [false, false]);
});

test("the test keys' verifiers deploy on testnets and local chains only", async () => {
  const { verifiers } = (await chooseKeys(31_337, undefined)) ?? assert.fail();
  const known = Object.values(developmentVerifiers).map(([current]) => current);
  const others = [
    { name: "unknown", chainId: 31_338 },
    { name: "local", chainId: 31_337 },
  ];

  for (const { name, chainId } of [...chains, ...others]) {
    await anvil.rpc("anvil_setChainId", chainId);
    const deploying = verifiers.map(({ bytecode }) =>
      anvil.public.call({ data: bytecode }).then(
        ({ data = "0x" }) => keccak256(data),
        () => "reverted",
      ),
    );

    const isTestChain = /sepolia|hoodi|amoy|chiado|local/.test(name);
    assert.deepEqual(await Promise.all(deploying), isTestChain ? known : ["reverted", "reverted"], name);
    assert.equal((await chooseKeys(chainId, undefined)) !== undefined, isTestChain, name);
  }
});
