import { jobMarketAbi } from "@quorate/abi";
import { type QuorumReadResult, quorumRead } from "@quorate/chain/internal";
import { Outcome, resultHashOf } from "@quorate/core/internal";
import { type Address, type Hex, hexToBytes, type PublicClient } from "viem";
import { ACCEPTED } from "../../chain/actions/get-job.ts";
import type { Certificate } from "../parse/certificate.ts";
import type { ParsedJob } from "../parse/parse-job.ts";
import { type JobEvents, searchEvents } from "./search-events.ts";

/** A result, with the job that is said to have it. */
type ClaimedResult = {
  readonly market: Address;
  readonly jobId: Hex;
  readonly resultKey: Hex;
  readonly result: Uint8Array;
};

/** What a market holds for a claimed result. */
export type JobState =
  | { readonly state: "noJob" | "noResult" | "otherResult" }
  | { readonly state: "settled"; readonly agreeing: number; readonly seats: number };

type Events = JobEvents | "pruned" | "falseEvidence" | "evidenceContradicted" | undefined;
type Unsettled = Exclude<JobState, { state: "settled" }> | { readonly state: "otherChain"; readonly served: number };
type Settled = Extract<JobState, { state: "settled" }> & { readonly isFinal: boolean | undefined };

/** `confirmed` says whether more than one RPC endpoint agrees. */
export type SettlementReading = Unsettled | (Settled & { readonly events: Events; readonly confirmed: boolean });

/** Reads the settlement of a certificate's job. The caller has checked that its chain and market are trusted. */
export async function readSettlement(
  client: PublicClient,
  { certificate, jobId }: ParsedJob,
): Promise<SettlementReading> {
  const { value, sure } = await quorumRead(client, (reader) => readFinality(reader, certificate, jobId));
  if (value.state !== "settled") return value;

  // Acceptance doesn't depend on events, because RPC endpoints prune them.
  const events = (await readEvidence(client, certificate, jobId)) ?? (await searchEvents(client, certificate, jobId));
  return { ...value, events: events.value, confirmed: sure && events.sure };
}

/** Asks a market whether it accepted exactly this result. */
export async function readJobState(
  client: PublicClient,
  { market, jobId, resultKey, result }: ClaimedResult,
  blockTag?: "finalized",
): Promise<JobState> {
  const call = { address: market, abi: jobMarketAbi, functionName: "jobState", args: [jobId] } as const;
  const { phase, outcome, resultHash, agreeing, seats } = await client.readContract({ ...call, blockTag });
  if (phase === 0) return { state: "noJob" };
  if (phase !== ACCEPTED || outcome !== Outcome.Ok) return { state: "noResult" };
  if (!resultHashOf(hexToBytes(resultKey), result).startsWith(resultHash)) return { state: "otherResult" };
  return { state: "settled", agreeing, seats };
}

async function readFinality(client: PublicClient, certificate: Certificate, jobId: Hex): Promise<Unsettled | Settled> {
  const served = await client.getChainId();
  if (served !== certificate.chainId) return { state: "otherChain", served };

  const latest = await readJobState(client, { ...certificate, jobId });
  if (latest.state !== "settled") return latest;

  const final = await readJobState(client, { ...certificate, jobId }, "finalized").catch(() => undefined);
  return { ...latest, isFinal: final && final.state === "settled" };
}

/** Undefined if the certificate has no evidence, or the RPC endpoints can't confirm it. */
async function readEvidence(
  client: PublicClient,
  { market, blocks, evidence }: Certificate,
  jobId: Hex,
): Promise<QuorumReadResult<Events> | undefined> {
  if (evidence === undefined) return undefined;

  const { compareWithHeaders, openEvidence } = await import("../../chain/evidence/verify-evidence.ts");
  const events = openEvidence({ blocks, evidence }, { market, jobId });
  if (events === undefined) return { value: "falseEvidence", sure: true };

  const compared = await quorumRead(client, (reader) => compareWithHeaders(reader, events)).catch(() => undefined);
  if (compared === undefined) return undefined;

  const { value: headers, sure } = compared;
  if (headers.state === "contradicted") return { value: "evidenceContradicted", sure };
  return headers.state === "confirmed" ? { value: { ...events, settledAt: headers.settledAt }, sure } : undefined;
}
