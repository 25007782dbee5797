import { jobMarketAbi } from "@quorate/abi";
import { quorumRead } from "@quorate/chain";
import { FatalError, Outcome, type PlaceRole, RetryableError, resultHashOf, Verdict } from "@quorate/core";
import { type Address, type Hex, hexToBytes, type PublicClient } from "viem";
import { findJobLogNear } from "../actions/job-logs.ts";
import type { MarketClient } from "../client/market-client.ts";
import type { Certificate } from "./certificate.ts";
import type { CertificateWording } from "./wording.ts";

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
  /** Unix seconds. Like `providers`, it's undefined if the RPC endpoints can't find the job's events. */
  readonly settledAt?: number | undefined;
  readonly providers?: readonly CertificateProvider[] | undefined;
  /** False while a reorg could undo it. Undefined if the RPC endpoint can't tell. */
  readonly isFinal?: boolean | undefined;
  /** Whether more than one RPC endpoint confirms it. */
  readonly confirmed: boolean;
};

/** Phase of a job that ended with an accepted answer. */
export const ACCEPTED = 2;

/** Leaves enough time for the rest of the check. */
const SEARCH_TIMEOUT_MS = 15_000;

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
  wording: Required<CertificateWording>,
): Promise<Settlement> {
  const { value, sure } = await quorumRead(client, (reader) => readState(reader, certificate, jobId, wording));
  // Acceptance doesn't depend on events, because RPC endpoints prune them.
  const panel = await quorumRead(client, (reader) => readPanel(reader, certificate, jobId, known)).catch(
    () => undefined,
  );
  return { ...value, ...panel?.value, confirmed: sure && panel?.sure !== false };
}

async function readState(
  client: PublicClient,
  { chainId, market, resultKey, result }: Certificate,
  jobId: Hex,
  { reasons }: Required<CertificateWording>,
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

/** Who took part, and when. The certificate's blocks are only hints: its owner can write anything there. */
async function readPanel(
  reader: PublicClient,
  { chainId, market, request, blocks }: Certificate,
  jobId: Hex,
  known: readonly Address[],
): Promise<Pick<Settlement, "settledAt" | "providers">> {
  const client: MarketClient = { public: reader, chainId, market };
  const signal = AbortSignal.timeout(SEARCH_TIMEOUT_MS);

  const find = <Name extends "JobOpened" | "JobSettled">(name: Name, hint: number, fromBlock: number) =>
    findJobLogNear(client, jobId, name, { hint, fromBlock, signal }).catch((error: unknown) => {
      if (!signal.aborted) throw error;
    });

  const opened = await find("JobOpened", blocks.opened, 0);
  if (opened === undefined) return {};

  const settled = await find("JobSettled", blocks.settled, opened.blockNumber);
  if (settled === undefined) return {};

  const { timestamp } = await reader.getBlock({ blockNumber: BigInt(settled.blockNumber) });
  const { places, spares } = opened.args;
  const getRole = (place: number): PlaceRole => {
    if (place < request.seats) return "seat";
    return place < request.seats + spares ? "spare" : "shadow";
  };

  return {
    settledAt: Number(timestamp),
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
