import type { Address, Hex, PublicClient } from "viem";
import { decodeJobLog, type JobLog } from "../actions/job-logs.ts";
import { getBlockHead } from "../reading/head.ts";
import { type Header, isQuorumError, readHeader } from "../reading/header.ts";
import { evidenceSchema, type JobEvidence } from "./evidence.ts";
import { decodeReceiptLogs, type ReceiptLog } from "./receipt.ts";
import { openProof } from "./trie.ts";

/** A job of one market. Its ID covers the chain. */
export type MarketJob = { readonly market: Address; readonly jobId: Hex };

/** An event, and the receipts root that its block must have. */
type ProvenLog<Name extends "JobOpened" | "JobSettled"> = JobLog<Name> & { readonly root: Hex };

/** What evidence claims. */
export type ProvenEvents = { readonly opened: ProvenLog<"JobOpened">; readonly settled: ProvenLog<"JobSettled"> };

/** How evidence compares with the chain. The times are in Unix seconds. */
export type HeaderComparison =
  | { readonly state: "confirmed"; readonly openedAt: number; readonly settledAt: number }
  | { readonly state: "contradicted" | "pruned" };

/**
 * Reads a job's events from untrusted evidence, offline. They only count once {@link compareWithHeaders} confirms them.
 *
 * @returns Undefined if a proof is broken, or its receipt lacks that job's event.
 */
export function openEvidence({ blocks, evidence }: JobEvidence, job: MarketJob): ProvenEvents | undefined {
  // A certificate that was given as an object hasn't been through the schema.
  if (!evidenceSchema.safeParse(evidence).success) return undefined;

  const opened = openEvent(evidence.opened, job, "JobOpened", blocks.opened);
  const settled = openEvent(evidence.settled, job, "JobSettled", blocks.settled);
  return opened && settled && { opened, settled };
}

/** Finds a job's event among the logs of a receipt. Any contract can emit one that looks the same. */
export function findEvent<Name extends "JobOpened" | "JobSettled">(
  logs: readonly ReceiptLog[],
  { market, jobId }: MarketJob,
  name: Name,
  blockNumber: number,
): JobLog<Name> | undefined {
  return logs
    .filter(({ address }) => address.toLowerCase() === market.toLowerCase())
    .filter(({ topics }) => topics[1]?.toLowerCase() === jobId.toLowerCase())
    .map((log) => decodeJobLog({ market }, { ...log, blockNumber }, name))
    .find((event) => event !== undefined);
}

/**
 * Compares evidence with the canonical headers of its blocks.
 *
 * @throws The RPC endpoint's error, unless it still answers for the latest block.
 */
export async function compareWithHeaders(
  client: PublicClient,
  { opened, settled }: ProvenEvents,
): Promise<HeaderComparison> {
  const [first, last] = await Promise.all([
    findHeader(client, opened.blockNumber),
    findHeader(client, settled.blockNumber),
  ]);

  const differs = (header: Header | undefined, root: Hex): boolean =>
    header !== undefined && header.receiptsRoot?.toLowerCase() !== root;
  if (differs(first, opened.root) || differs(last, settled.root)) return { state: "contradicted" };
  if (first !== undefined && last !== undefined)
    return { state: "confirmed", openedAt: first.timestamp, settledAt: last.timestamp };

  const { number: head } = await getBlockHead({ public: client });
  return { state: Math.max(opened.blockNumber, settled.blockNumber) > head ? "contradicted" : "pruned" };
}

function openEvent<Name extends "JobOpened" | "JobSettled">(
  nodes: readonly Hex[],
  job: MarketJob,
  name: Name,
  blockNumber: number,
): ProvenLog<Name> | undefined {
  const proof = openProof(nodes);
  if (proof === undefined) return undefined;

  try {
    const event = findEvent(decodeReceiptLogs(proof.value), job, name, blockNumber);
    return event && { ...event, root: proof.root };
  } catch {
    return undefined;
  }
}

/** Undefined if the RPC endpoints don't serve its receipts root. */
async function findHeader(client: PublicClient, blockNumber: number): Promise<Header | undefined> {
  try {
    const header = await readHeader(client, BigInt(blockNumber));
    return header.receiptsRoot === undefined ? undefined : header;
  } catch (error) {
    if (isQuorumError(error)) throw error;
    return undefined;
  }
}
