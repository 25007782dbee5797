import { FatalError, isQuorateError, RetryableError } from "@quorate/core";
import { type Hex, numberToHex, type PublicClient } from "viem";
import type { MarketClient } from "../clients/market-client.ts";
import { awaitEvent } from "../reading/await-event.ts";
import { type CertificateEvidence, evidenceSchema, type JobBlocks } from "./evidence.ts";
import { encodeReceipt, type RpcReceipt } from "./receipt.ts";
import { buildReceiptTrie, type ReceiptTrie } from "./trie.ts";
import { findEvent } from "./verify-evidence.ts";

type Client = Pick<MarketClient, "public" | "chainId" | "market">;

type Block = {
  readonly number: Hex;
  readonly hash: Hex;
  readonly receiptsRoot: Hex;
  readonly transactions: readonly Hex[];
};

type BlockReceipts = { readonly receipts: readonly RpcReceipt[]; readonly trie: ReceiptTrie };

/** For an endpoint without `eth_getBlockReceipts`. */
const MAX_CONCURRENT_REQUESTS = 8;

/** The jobs of a batch are opened and settled in the same few blocks, whose receipts can take megabytes. */
const MAX_CACHED_BLOCKS = 4;

const cached = new WeakMap<PublicClient, Map<Hex, BlockReceipts>>();

/**
 * Builds a job's evidence from the receipts of its two blocks.
 *
 * @throws RetryableError `EVIDENCE_UNAVAILABLE`; FatalError `EVIDENCE_UNSUPPORTED`; the signal's reason.
 */
export async function fetchEvidence(
  client: Client,
  jobId: Hex,
  blocks: JobBlocks,
  signal?: AbortSignal,
): Promise<CertificateEvidence> {
  const prove = async (name: "JobOpened" | "JobSettled", blockNumber: number): Promise<readonly Hex[]> => {
    const read = (): Promise<BlockReceipts | undefined> => readBlockReceipts(client, blockNumber, signal);
    const block = await awaitEvent(client, read, { byBlock: blockNumber, signal });

    const job = { market: client.market, jobId };
    const index = block?.receipts.findIndex(({ logs }) => findEvent(logs, job, name, blockNumber)) ?? -1;
    if (block === undefined || index < 0) throw evidenceUnavailable(jobId);
    return block.trie.prove(index);
  };

  try {
    const opened = await prove("JobOpened", blocks.opened);
    const settled = await prove("JobSettled", blocks.settled);
    if (evidenceSchema.safeParse({ opened, settled }).success) return { opened, settled };
    throw unsupported(`The transactions of job ${jobId} have too many events to fit in a certificate.`);
  } catch (error) {
    signal?.throwIfAborted();
    throw isQuorateError(error) && error.code.startsWith("EVIDENCE_") ? error : evidenceUnavailable(jobId, error);
  }
}

/** The error for a job whose events or receipts the RPC endpoint doesn't serve. */
export function evidenceUnavailable(jobId: Hex, cause?: unknown): RetryableError {
  return new RetryableError(
    "EVIDENCE_UNAVAILABLE",
    `The evidence of job ${jobId} isn't saved here, and your RPC endpoint didn't serve its transaction receipts. ` +
      "It may have dropped them. Certify the job with an endpoint that keeps all history, or without insisting on evidence.",
    { cause, details: { jobId } },
  );
}

function unsupported(reason: string): FatalError {
  return new FatalError(
    "EVIDENCE_UNSUPPORTED",
    `${reason} Certify the job without insisting on evidence. Its readers then need an RPC endpoint that keeps old logs.`,
  );
}

/** Undefined if the endpoint doesn't have all of them: not yet, no longer, or because of a reorg. */
async function readBlockReceipts(
  client: Client,
  blockNumber: number,
  signal: AbortSignal | undefined,
): Promise<BlockReceipts | undefined> {
  const request = <T>(method: string, ...params: unknown[]): Promise<T | null> =>
    client.public.request({ method, params } as never, signal && { signal });

  const block = await request<Block>("eth_getBlockByNumber", numberToHex(blockNumber), false);
  if (block === null) return undefined;

  const known = cached.get(client.public) ?? new Map<Hex, BlockReceipts>();
  cached.set(client.public, known);
  if (known.has(block.hash)) return known.get(block.hash);

  const all = await request<readonly RpcReceipt[]>("eth_getBlockReceipts", block.number).catch(() => null);
  const isWhole = all?.length === block.transactions.length;
  const receipts = isWhole ? all : await readEach(block, (hash) => request("eth_getTransactionReceipt", hash));
  if (!receipts?.length || receipts.some(({ blockHash }) => blockHash !== block.hash)) return undefined;

  const trie = buildReceiptTrie(receipts.map(encodeReceipt));
  if (trie.root !== block.receiptsRoot) {
    throw unsupported(
      `The receipts of block ${blockNumber} don't hash to the root in its header, so they would prove nothing. ` +
        `Either chain ${client.chainId} encodes them in a way of its own, or your RPC endpoint alters them.`,
    );
  }

  if (known.size >= MAX_CACHED_BLOCKS) known.clear();
  known.set(block.hash, { receipts, trie });
  return { receipts, trie };
}

async function readEach(
  { transactions }: Block,
  read: (hash: Hex) => Promise<RpcReceipt | null>,
): Promise<readonly RpcReceipt[] | undefined> {
  const receipts: RpcReceipt[] = [];
  for (let from = 0; from < transactions.length; from += MAX_CONCURRENT_REQUESTS) {
    const some = await Promise.all(transactions.slice(from, from + MAX_CONCURRENT_REQUESTS).map(read));
    if (!some.every((receipt) => receipt !== null)) return undefined;
    receipts.push(...some);
  }
  return receipts;
}
