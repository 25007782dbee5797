import { queryMarketAbi } from "@quorate/abi";
import { FatalError, quoteDigest } from "@quorate/core/internal";
import {
  type Circuit,
  encodeStatement,
  parseStatement,
  type VerificationPoints,
  verificationKeyFor,
  verifyProof,
} from "@quorate/proofs/internal";
import {
  BlockNotFoundError,
  decodeEventLog,
  getAbiItem,
  type Hex,
  numberToHex,
  TransactionNotFoundError,
  toEventSelector,
} from "viem";
import type { ProofWords } from "../../chain/actions/answer.ts";
import type { MarketClient } from "../../chain/clients/market-client.ts";
import { awaitEvent } from "../../chain/reading/await-event.ts";
import { type FoundLog, findLog } from "../../chain/reading/find-log.ts";
import { getMinedTransaction } from "../../chain/reading/mined-transaction.ts";
import { read } from "../../chain/reading/read.ts";
import { type AskerContext, addToQuery } from "../context.ts";
import type { FoundAnswer, QueryRecord } from "../storage/record.ts";
import { requireQuote } from "./ask-query.ts";
import { requireAnswered } from "./follow-query.ts";

const WORD = 64;
const PROOF_WORDS = 8;

/** Finds the circuit of a quoted query, and its verification key if one is configured for the verifier. */
export function findVerificationKey(
  { verificationKeys }: AskerContext,
  record: QueryRecord,
): { readonly circuit: Circuit; readonly key: VerificationPoints | undefined } {
  const { circuit } = encodeStatement(parseStatement(record.statement));
  return { circuit, key: verificationKeyFor(circuit, requireQuote(record).quote.verifierCodeHash, verificationKeys) };
}

/** An answer with its proof. */
export type ProvenAnswer = FoundAnswer & {
  /** Whether the proof was verified locally. False if no key is configured for the verifier. */
  readonly isProven: boolean;
};

/**
 * Finds a query's answer and proof on chain. The event identifies the transaction, and the proof follows the cipher and
 * nullifier in its calldata, whichever contract was called. The RPC endpoint isn't trusted, so the proof is verified
 * locally.
 *
 * @throws FatalError `QUERY_NOT_ASKED`, `QUERY_EXPIRED`, `ANSWER_NOT_FOUND`; RetryableError `QUERY_PENDING`
 */
export async function findAnswer(context: AskerContext, record: QueryRecord): Promise<ProvenAnswer> {
  const cipher = await requireAnswered(context, record);
  const { client } = context;
  const { quote } = requireQuote(record);
  const { circuit, key } = findVerificationKey(context, record);
  const isProven = key !== undefined;
  const holds = ({ nullifier, proof }: Pick<FoundAnswer, "nullifier" | "proof">): Promise<boolean> =>
    verifyProof(circuit, proof, [cipher, nullifier, quote.root, quote.query], key);

  const { found } = record;
  // A stored answer may never have been verified.
  if (found?.cipher === cipher && (!isProven || (await holds(found)))) return { ...found, isProven };

  const selector = toEventSelector(getAbiItem({ abi: queryMarketAbi, name: "QuestionAnswered" }));
  const topics = [selector, quoteDigest(quote, context.domain)];
  const search = () => findLog(client, topics, record.createdAtBlock, { isOldestFirst: true });
  const log = await awaitEvent(client, search, { byTime: quote.expiry + quote.window });
  if (log === undefined) {
    // A reorg may have taken the answer back meanwhile.
    await requireAnswered(context, record);
    throw notFound(record, "the RPC endpoint has no event of it since the query was prepared");
  }

  const { args } = decodeEventLog({
    abi: queryMarketAbi,
    eventName: "QuestionAnswered",
    topics: log.topics as [Hex, ...Hex[]],
    data: log.data,
  });
  const { nullifier } = args;

  const input = await read(readCalldata(client, log));
  const candidates = findProofs(input, cipher, nullifier);
  for (const proof of candidates) {
    // Anyone can submit the answer, and put decoys before the real proof.
    const isTakenOnTrust = !isProven && candidates.length === 1;
    if (isTakenOnTrust || (await holds({ nullifier, proof }))) {
      const answer = { cipher, nullifier, proof, transaction: log.transactionHash };
      await addToQuery(context, record.queryId, { found: answer });
      return { ...answer, isProven };
    }
  }
  throw notFound(record, `transaction ${log.transactionHash} doesn't show its proof`);
}

/** The node that is asked for the transaction may lag behind the one that had its event. */
async function readCalldata(client: MarketClient, { transactionHash: hash, blockNumber }: FoundLog): Promise<Hex> {
  const find = () =>
    getMinedTransaction(client.public, { hash, blockNumber: BigInt(blockNumber) }).catch((error: unknown) => {
      if (error instanceof TransactionNotFoundError || error instanceof BlockNotFoundError) return undefined;
      throw error;
    });

  const transaction = await awaitEvent(client, find, { byBlock: blockNumber });
  if (transaction === undefined) throw new TransactionNotFoundError({ hash });
  return transaction.input;
}

/**
 * Finds everything that follows a cipher and nullifier in calldata. It tries every offset, because nested calls aren't
 * word-aligned.
 *
 * @returns The candidates in order. Some may be decoys.
 */
export function findProofs(input: Hex, cipher: bigint, nullifier: bigint): readonly ProofWords[] {
  const text = input.slice(2);
  const needle = word(cipher) + word(nullifier);
  const proofs: ProofWords[] = [];
  for (let at = text.indexOf(needle); at >= 0; at = text.indexOf(needle, at + 2)) {
    const start = at + needle.length;
    if (at % 2 !== 0 || start + PROOF_WORDS * WORD > text.length) continue;
    const words = Array.from({ length: PROOF_WORDS }, (_, n) =>
      BigInt(`0x${text.slice(start + n * WORD, start + (n + 1) * WORD)}`),
    );
    proofs.push(words as unknown as ProofWords);
  }
  return proofs;
}

function word(value: bigint): string {
  return numberToHex(value, { size: 32 }).slice(2);
}

function notFound({ queryId }: QueryRecord, why: string): FatalError {
  return new FatalError(
    "ANSWER_NOT_FOUND",
    `The chain says that query ${queryId} is answered, but ${why}. ` +
      "Use an RPC endpoint that keeps older transactions. " +
      "If none shows it, open the answer without its proof (--without-proof).",
  );
}
