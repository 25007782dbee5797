// A receipt, and the answers of an RPC endpoint that confirms it.
import assert from "node:assert/strict";
import { QuestionStatus } from "@quorate/core/internal";
import { checkReceipt } from "@quorate/receipt-check";
import { parseReceipt } from "@quorate/receipt-check/internal/questions";
import { concat, decodeFunctionData, type Hex, keccak256, numberToHex } from "viem";
import { answersAbi, verifierAbi } from "../../../packages/receipt-check/src/internal/abi.ts";
import sample from "../../../packages/web/app/features/market/sample-receipt.json" with { type: "json" };

const VERIFIER_CODE = "0x00";
const json = { ...sample, verifierCodeHash: keccak256(VERIFIER_CODE) };
const { chainId, market, provider, cipher, statement } = parseReceipt(json);

/** The words that each function returns. */
const RESULTS: Readonly<Record<string, readonly (bigint | number)[]>> = {
  questionOf: [QuestionStatus.Answered, 0, cipher],
  isUsed: [1],
  datasetOf: [BigInt(provider), 0, 0, 0],
  rootOf: [1, 0, 0, 1],
  verifyProof: [1],
};

export function answerRpc(body: string): object {
  const { id, method, params } = JSON.parse(body) as { id: number; method: string; params: [{ data: Hex }] };
  if (method !== "eth_call") return { id, result: method === "eth_chainId" ? numberToHex(chainId) : VERIFIER_CODE };

  const { functionName } = decodeFunctionData({ abi: [...answersAbi, ...verifierAbi], data: params[0].data });
  const words = RESULTS[functionName] ?? assert.fail(functionName);
  return { id, result: concat(words.map((word) => numberToHex(word, { size: 32 }))) };
}

export async function assertConfirmed(rpc: readonly string[]): Promise<void> {
  const verifiers = { "sealed-answer": [json.verifierCodeHash], scorecard: [json.verifierCodeHash] };
  const accepts = { chainId, market, providers: [provider], verifiers, testKeys: true };
  const { confirmed, steps } = await checkReceipt(json, { accepts, rpc, now: statement.asOf });
  assert.deepEqual(
    [confirmed, steps.find(({ id }) => id === "verifier")?.state],
    [true, "passed"],
    JSON.stringify(steps),
  );
}
