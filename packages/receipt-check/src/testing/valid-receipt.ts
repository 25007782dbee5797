// A receipt and a chain that pass every check, so that a test can change one thing.
import { QuestionStatus } from "@quorate/core/internal";
import { type Client, createClient, decodeFunctionData, encodeFunctionResult, type Hex, toHex } from "viem";
import { answersAbi, verifierAbi } from "../internal/abi.ts";
import type { ExpectedStatement, VerifyReceiptParameters } from "../internal/accepts.ts";
import { type MockNode, mockNode } from "../mock/node.ts";
import { mockProof } from "../mock/proofs.ts";
import { mockQueryMarket } from "../mock/query-market.ts";
import type { IdentityDocument } from "../person.ts";
import { cipherOf } from "../query.ts";
import { parseReceipt, queryOfReceipt, type Receipt } from "../receipt.ts";
import { parseVerificationKeys } from "../verifiers.ts";

export const AGE = { name: "age", unit: "", scale: 0, signed: false, description: "Age" } as const;
export const PAPERS: IdentityDocument = { name: "Ada Sample", birthDate: "1990-05-17", documentNumber: "X-1" };

const statement: ExpectedStatement = { kind: "attribute", attribute: AGE, relation: "at-least", value: "18" };
const market = mockQueryMarket();

/** Its asker has the private key 1. */
export const RECEIPT: Receipt = parseReceipt(market.receipt({ statement, papers: PAPERS }));

export const ACCEPTS: VerifyReceiptParameters = {
  ...market.accepts,
  verificationKeys: parseVerificationKeys(market.accepts.verificationKeys),
  statement,
  person: RECEIPT.person,
  now: RECEIPT.statement.asOf,
};

/** A changed receipt with a valid proof. */
export function prove(changes: Partial<Receipt>, answer = true): Receipt {
  const receipt = { ...RECEIPT, ...changes };
  const query = queryOfReceipt(receipt);
  const cipher = cipherOf(answer, receipt.k, query);
  return { ...receipt, cipher, proof: mockProof([cipher, receipt.nullifier, receipt.root, query]) };
}

/** An endpoint that confirms {@link RECEIPT}. `changes` has other results by RPC method or contract function. */
export function createEndpoint(
  changes: Readonly<Record<string, unknown>> = {},
): MockNode & { readonly client: Client } {
  const abi = [...answersAbi, ...verifierAbi];
  const results: Readonly<Record<string, unknown>> = {
    eth_chainId: toHex(RECEIPT.chainId),
    eth_getCode: "0xfe",
    questionOf: [QuestionStatus.Answered, 0, RECEIPT.cipher],
    isUsed: true,
    datasetOf: [RECEIPT.provider, 0, RECEIPT.provider, RECEIPT.root],
    rootOf: [1, 0, false, true],
    verifyProof: true,
    ...changes,
  };

  const node = mockNode(({ method, params = [] }) => {
    if (method !== "eth_call") return results[method];

    const { functionName } = decodeFunctionData({ abi, data: (params[0] as { data: Hex }).data });
    const result = results[functionName] as never;
    return result === undefined ? undefined : encodeFunctionResult({ abi, functionName, result });
  });
  return { ...node, client: createClient({ transport: node.transport }) };
}
