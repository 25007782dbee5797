import type { Hex } from "viem";
import * as z from "zod";

/**
 * Merkle proofs of the transaction receipts that have a job's `JobOpened` and `JobSettled` events. Each lists the
 * RLP-encoded nodes from its block's receipts root down to the receipt. All of it is public on chain.
 */
export type CertificateEvidence = { readonly opened: readonly Hex[]; readonly settled: readonly Hex[] };

/** The blocks of a job's opening and settlement. */
export type JobBlocks = { readonly opened: number; readonly settled: number };

/** Evidence with the blocks that it's about. */
export type JobEvidence = { readonly blocks: JobBlocks; readonly evidence: CertificateEvidence };

/** About as much log data as a transaction's gas limit pays for (EIP-7825). */
const MAX_PROOF_BYTES = 2 ** 21;

/** The trie of a block with a million transactions is less deep. */
const MAX_PROOF_NODES = 16;

const proofSchema = z
  .array(z.custom<Hex>((node) => typeof node === "string" && node.length % 2 === 0 && /^0x[0-9a-f]+$/.test(node)))
  .min(1)
  .max(MAX_PROOF_NODES)
  .refine((nodes) => nodes.join("").length <= 2 * MAX_PROOF_BYTES)
  .readonly();

/** Limits the size of untrusted evidence. */
export const evidenceSchema: z.ZodType<CertificateEvidence, unknown> = z.strictObject({
  opened: proofSchema,
  settled: proofSchema,
});

/** Validates {@link JobBlocks}. */
export const blocksSchema: z.ZodType<JobBlocks, unknown> = z.strictObject({
  opened: z.int().min(0),
  settled: z.int().min(0),
});
