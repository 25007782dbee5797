import { jobMarketAbi } from "@quorate/abi";
import { type QuorumReadResult, quorumRead } from "@quorate/chain/internal";
import { FatalError, Outcome, type PlaceRole, RetryableError, resultHashOf, Verdict } from "@quorate/core/internal";
import { type Address, type Hex, hexToBytes, type PublicClient } from "viem";
import { ACCEPTED } from "../../chain/actions/get-job.ts";
import type { Certificate } from "../parse/certificate.ts";
import type { CertificateWording } from "../verdict/wording.ts";
import { type JobEvents, searchEvents } from "./search-events.ts";

/** A provider that took part in a job. */
export type CertificateProvider = {
  readonly provider: Address;
  readonly role: PlaceRole;
  readonly verdict: Verdict;
  /** Whether the reader named it in `knownProviders` or `accepts.providers`. */
  readonly isKnown?: boolean;
};

/** A job's on-chain settlement. */
export type Settlement = {
  /** How many of the `seats` returned this result. */
  readonly agreeing: number;
  readonly seats: number;
  /** Unix seconds. Like `providers`, it's undefined if the RPC endpoints can't tell. */
  readonly settledAt?: number | undefined;
  readonly providers?: readonly CertificateProvider[] | undefined;
  /** Set if `providers` is undefined because the RPC endpoints have dropped that part of the chain's history. */
  readonly isPruned?: true;
  /** False while a reorg could undo it. Undefined if the RPC endpoint can't tell. */
  readonly isFinal?: boolean | undefined;
  /** Whether more than one RPC endpoint confirms it. */
  readonly confirmed: boolean;
};

/**
 * Reads the settlement of a certificate's job. The caller has checked that its chain and market are trusted.
 *
 * @throws FatalError if the market contradicts the certificate.
 */
export async function readSettlement(
  client: PublicClient,
  certificate: Certificate,
  jobId: Hex,
  known: readonly Address[],
  wording: CertificateWording,
): Promise<Settlement> {
  const { value, sure } = await quorumRead(client, (reader) => readState(reader, certificate, jobId, wording));

  // Acceptance doesn't depend on events, because RPC endpoints prune them.
  const events = (await readEvidence(client, certificate, jobId)) ?? (await searchEvents(client, certificate, jobId));
  const confirmed = sure && events.sure;
  if (events.value === "pruned") return { ...value, isPruned: true, confirmed };
  return { ...value, ...(events.value && toPanel(events.value, certificate.request.seats, known)), confirmed };
}

async function readState(
  client: PublicClient,
  { chainId, market, resultKey, result }: Certificate,
  jobId: Hex,
  { reasons }: CertificateWording,
): Promise<Pick<Settlement, "agreeing" | "seats" | "isFinal">> {
  const served = await client.getChainId();
  if (served !== chainId) {
    throw new RetryableError(
      "NODE_REFUSED",
      `The RPC endpoint serves chain ${served}, not ${chainId}. Use one on that chain.`,
    );
  }

  const read = { address: market, abi: jobMarketAbi, functionName: "jobState", args: [jobId] } as const;
  const { phase, outcome, resultHash, agreeing, seats } = await client.readContract(read);
  if (phase === 0) throw contradiction(reasons.noJob);
  if (phase !== ACCEPTED || outcome !== Outcome.Ok) throw contradiction(reasons.noResult);
  if (!resultHashOf(hexToBytes(resultKey), result).startsWith(resultHash)) throw contradiction(reasons.otherResult);

  const isFinal = await client.readContract({ ...read, blockTag: "finalized" }).then(
    (state) => state.phase === ACCEPTED,
    () => undefined,
  );
  return { agreeing, seats, isFinal };
}

function contradiction(words: string): FatalError {
  return new FatalError("CERTIFICATE_INVALID", words);
}

/**
 * Undefined if the certificate has no evidence, or the RPC endpoints can't confirm it.
 *
 * @throws FatalError if the evidence is false.
 */
async function readEvidence(
  client: PublicClient,
  { market, blocks, evidence }: Certificate,
  jobId: Hex,
): Promise<QuorumReadResult<JobEvents> | undefined> {
  if (evidence === undefined) return undefined;

  const { compareWithHeaders, openEvidence } = await import("../../chain/evidence/verify-evidence.ts");
  const events = openEvidence({ blocks, evidence }, { market, jobId });
  if (events === undefined) throw contradiction("Its evidence doesn't prove that this job was opened and settled.");

  const compared = await quorumRead(client, (reader) => compareWithHeaders(reader, events)).catch(() => undefined);
  if (compared === undefined) return undefined;

  const { value: headers, sure } = compared;
  if (headers.state === "contradicted") {
    throw contradiction(
      "Its evidence doesn't match the chain's blocks. A reorg can cause that, so ask for a new certificate. " +
        "If it's only minutes old, try another RPC endpoint.",
    );
  }
  return headers.state === "confirmed" ? { value: { ...events, settledAt: headers.settledAt }, sure } : undefined;
}

function toPanel(
  { opened, settled, settledAt }: JobEvents,
  seats: number,
  known: readonly Address[],
): Pick<Settlement, "settledAt" | "providers"> {
  const { places, spares } = opened.args;
  const getRole = (place: number): PlaceRole => {
    if (place < seats) return "seat";
    return place < seats + spares ? "spare" : "shadow";
  };

  return {
    settledAt,
    providers: places.map(({ provider }, place) => ({
      provider,
      role: getRole(place),
      verdict: (settled.args.results[place]?.verdict ?? Verdict.None) as Verdict,
      isKnown: known.some((address) => address.toLowerCase() === provider.toLowerCase()),
    })),
  };
}

/** The providers whose answers made the quorum. */
export function getAgreeingProviders(providers: readonly CertificateProvider[]): readonly CertificateProvider[] {
  return providers.filter(({ role, verdict }) => role !== "shadow" && verdict === Verdict.Aligned);
}
