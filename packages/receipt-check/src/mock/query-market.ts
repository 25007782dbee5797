import { checkOptions, FatalError, fromLinkPart, QuestionStatus } from "@quorate/core/internal";
import {
  type Client,
  createClient,
  decodeFunctionData,
  encodeFunctionResult,
  type Hex,
  isAddressEqual,
  keccak256,
  numberToHex,
} from "viem";
import { privateKeyToAccount } from "viem/accounts";
import type { AcceptedReceipts } from "../check-receipt.ts";
import { answersAbi, verifierAbi } from "../internal/abi.ts";
import type { ExpectedStatement } from "../internal/accepts.ts";
import { checkReturnAddress, parseReceiptRequest, returnWithReceipt } from "../links.ts";
import { type IdentityDocument, personOf } from "../person.ts";
import { cipherOf } from "../query.ts";
import { challengeMessage, queryOfReceipt, type Receipt, receiptToJson } from "../receipt.ts";
import { encodeStatement, parseStatement } from "../statement.ts";
import { parseVerificationKey } from "../verifiers.ts";
import { type Signals, verifyProof } from "../verify.ts";
import { mockNode, type NodeCall } from "./node.ts";
import { mockProof, mockVerificationKey } from "./proofs.ts";

/**
 * `yes` and `no` are valid receipts. `expired` is a yes from a year ago, `forged` a no changed into a yes, and `copied`
 * someone else's yes, which only a challenge detects.
 */
export type MockReceiptKind = "yes" | "no" | "expired" | "forged" | "copied";

/** The contents of a mock receipt. */
export type MockReceiptParameters = {
  readonly statement: ExpectedStatement;
  /** The person's identity document. Default: none. */
  readonly papers?: IdentityDocument | undefined;
  /** Default: `yes`. */
  readonly kind?: MockReceiptKind | undefined;
};

/** A mock query market for testing a site. See {@link mockQueryMarket}. */
export type MockQueryMarket = {
  /**
   * Acceptance criteria for `checkReceipt`, as plain JSON that fits in a settings file. Add the statement and person
   * that your site expects.
   */
  readonly accepts: Pick<AcceptedReceipts, "chainId" | "market" | "providers" | "verifiers" | "verificationKeys">;
  /** A chain client to use instead of `rpc`. */
  readonly client: Client;
  /** Serves its chain on loopback until the Node process exits, and returns two URLs for `rpc`. */
  listen(): Promise<readonly string[]>;
  /** Creates a receipt as plain JSON. */
  receipt(parameters: MockReceiptParameters): Readonly<Record<string, unknown>>;
  /**
   * Follows a `receiptLink` as a person would. Returns your page's URL with the receipt, signed if you asked for that.
   */
  visit(link: string, parameters?: Omit<MockReceiptParameters, "statement">): Promise<string>;
};

/** In the order in which a test may see them. */
const [MARKET, PROVIDER, VERIFIER] = (["b2", "a1", "c3"] as const).map(
  (end) => `0x${end.padStart(40, "0")}` as const,
) as [Hex, Hex, Hex];
const CHAIN_ID = 31_337;
const DATASET = numberToHex(1, { size: 32 });
const ROOT = 1n;
const VERIFIER_CODE = "0xfe";
/** Accounts with publicly known keys. */
const visitor = privateKeyToAccount(numberToHex(1, { size: 32 }));
const stranger = privateKeyToAccount(numberToHex(2, { size: 32 }));
const YEAR_S = 365 * 86_400;

/**
 * A mock query market for testing a site that checks receipts. It needs no chain, data provider or prover. Its proofs
 * are real, but their key's secret is public, so never accept them in production.
 *
 * @example
 * ```ts
 * const market = mockQueryMarket();
 * const receipt = market.receipt({ statement, papers, kind: "forged" });
 * const accepts = { ...market.accepts, statement, person: personOf(papers) };
 * const { isYes } = await checkReceipt(receipt, { accepts, client: market.client }); // false
 * ```
 */
export function mockQueryMarket(): MockQueryMarket {
  const published = mockVerificationKey();
  const key = parseVerificationKey(published);
  const answered: Receipt[] = [];

  const make = ({ statement, papers: document, kind = "yes" }: MockReceiptParameters): Receipt => {
    const today = Math.floor(Date.now() / 1_000);
    const about = parseStatement({ ...statement, asOf: kind === "expired" ? today - YEAR_S : today });
    const number = BigInt(answered.length + 1);

    const asked: Receipt = {
      version: 1,
      chainId: CHAIN_ID,
      market: MARKET,
      provider: PROVIDER,
      dataset: DATASET,
      asker: (kind === "copied" ? stranger : visitor).address,
      verifier: VERIFIER,
      verifierCodeHash: keccak256(VERIFIER_CODE),
      circuit: encodeStatement(about).circuit,
      nonce: number,
      subjectRef: number,
      person: document === undefined ? 0n : personOf(document),
      statement: about,
      k: number,
      root: ROOT,
      cipher: 0n,
      nullifier: number,
      proof: [0n, 0n, 0n, 0n, 0n, 0n, 0n, 0n],
    };

    const query = queryOfReceipt(asked);
    const cipher = cipherOf(kind !== "no" && kind !== "forged", asked.k, query);
    const receipt = { ...asked, cipher, proof: mockProof([cipher, asked.nullifier, ROOT, query]) };
    answered.push(receipt);
    return kind === "forged" ? { ...receipt, cipher: cipherOf(true, asked.k, query) } : receipt;
  };

  const readMarket = (data: Hex): Hex => {
    const { functionName, args } = decodeFunctionData({ abi: answersAbi, data });
    const result = (value: unknown): Hex =>
      encodeFunctionResult({ abi: answersAbi, functionName, result: value as never });
    switch (functionName) {
      case "questionOf": {
        const found = answered.find((receipt) => queryOfReceipt(receipt) === args[1]);
        return result(found === undefined ? [QuestionStatus.None, 0, 0n] : [QuestionStatus.Answered, 0, found.cipher]);
      }
      case "isUsed":
        return result(answered.some(({ nullifier }) => nullifier === args[1]));
      case "datasetOf":
        return result([PROVIDER, 0, PROVIDER, ROOT]);
      case "rootOf":
        return result([1, 0, false, true]);
      default:
        return functionName satisfies never;
    }
  };

  const readVerifier = async (data: Hex): Promise<Hex> => {
    const [[a0, a1], [[b00, b01], [b10, b11]], [c0, c1], signals] = decodeFunctionData({ abi: verifierAbi, data }).args;
    const proof = [a0, a1, b00, b01, b10, b11, c0, c1] as const;
    const result = await verifyProof("sealed-answer", proof, signals as Signals, key);
    return encodeFunctionResult({ abi: verifierAbi, result });
  };

  const node = mockNode(({ method, params = [] }: NodeCall) => {
    if (method === "eth_chainId") return numberToHex(CHAIN_ID);
    if (method === "eth_getCode") return isAddressEqual(params[0] as Hex, VERIFIER) ? VERIFIER_CODE : "0x";
    if (method !== "eth_call") return undefined;
    const { to, data } = params[0] as { readonly to: Hex; readonly data: Hex };
    if (isAddressEqual(to, MARKET)) return readMarket(data);
    return isAddressEqual(to, VERIFIER) ? readVerifier(data) : "0x";
  });

  const codeHash = keccak256(VERIFIER_CODE);
  return {
    accepts: {
      chainId: CHAIN_ID,
      market: MARKET,
      providers: [PROVIDER],
      verifiers: { "sealed-answer": [codeHash], scorecard: [codeHash] },
      verificationKeys: { [codeHash]: published },
    },
    client: createClient({ transport: node.transport }),
    listen: node.listen,
    receipt: (parameters) => {
      checkOptions("receipt", parameters, {
        statement: true,
        papers: true,
        kind: { yes: true, no: true, expired: true, forged: true, copied: true },
      });
      return receiptToJson(make(parameters)) as Readonly<Record<string, unknown>>;
    },
    async visit(link, parameters) {
      const [, part, query = ""] = /#\/prove\/([\w-]+)(\?.*)?$/.exec(link) ?? [];
      if (part === undefined) throw new FatalError("WISH_INVALID", "This link wasn't made by receiptLink.");
      const back = checkReturnAddress(new URLSearchParams(query).get("back") ?? "");
      const { statement, challenge } = parseReceiptRequest(fromLinkPart(part), back);
      const receipt = make({ ...parameters, statement });
      const message = challenge === undefined ? undefined : challengeMessage(receipt, challenge);
      const signature = message === undefined ? undefined : await visitor.signMessage({ message });
      return returnWithReceipt(back, { receipt: receiptToJson(receipt), signature });
    },
  };
}
