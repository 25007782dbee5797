import {
  type Address,
  cidOfPackage,
  type JobFacts,
  jobIdOf,
  type MarketDomain,
  type Request,
  type Requirements,
  readPackageRoot,
} from "@quorate/core/internal";
import type { RelayClient } from "@quorate/wire";
import { type AgentState, findPlace, getJobFacts, type JobState } from "../journal/state.ts";
import type { SandboxPort } from "../performing/answer.ts";
import type { ChainReader } from "../runtime/chain-reader.ts";
import type { RequestFacts } from "./judge-request.ts";

/**
 * Sums up the offers that may still be opened.
 *
 * @param requesters If given, only counts offers to these lowercase addresses.
 */
export function liveOffers(
  state: AgentState,
  token: Address,
  requesters?: readonly Address[],
): { readonly count: number; readonly promised: bigint; readonly callbackGas: number } {
  const now = state.horizons?.head.timestamp ?? 0;
  const live = [...state.jobs.values()].filter(
    (job) =>
      job.offer !== undefined &&
      getJobFacts(job) === undefined &&
      now < job.offer.expiry &&
      (requesters?.includes(job.request?.requester.toLowerCase() as Address) ?? true),
  );
  const promised = live
    .filter(({ request }) => request?.token.toLowerCase() === token.toLowerCase())
    .reduce((sum, { request }) => sum + (request?.bond ?? 0n), 0n);
  const callbackGas = live.reduce((sum, { request }) => sum + (request?.callbackGas ?? 0), 0);
  return { count: live.length, promised, callbackGas };
}

/**
 * Whether an offer is about to expire while its request is still valid. Offers are short-lived and renewed early.
 *
 * @param now The newest block's timestamp, in Unix seconds.
 */
export function isOfferExpiring({ offer, request, chain }: JobState, now: number): boolean {
  if (offer === undefined || request === undefined || chain.length > 0) return false;
  return offer.expiry < request.expiry && 5 * now >= offer.at + 4 * offer.expiry;
}

/** Returns the facts of the jobs in which a provider still has work. */
export function openJobs(jobs: Iterable<JobState>, provider: Address): readonly JobFacts[] {
  return [...jobs].flatMap((job) => {
    const facts = getJobFacts(job);
    const place = facts === undefined ? undefined : findPlace(facts, provider);
    if (facts === undefined || facts.settled !== undefined || place === undefined) return [];
    return facts.declined.includes(place) ? [] : [facts];
  });
}

/** Sums the callback gas of these jobs. */
export function sumCallbackGas(jobs: readonly JobFacts[]): number {
  return jobs.reduce((sum, { request }) => sum + request.callbackGas, 0);
}

/** Collects the facts needed to evaluate a request. */
export async function collectRequestFacts(input: {
  readonly request: Request;
  readonly requirements: Requirements;
  readonly state: AgentState;
  /** The newest block's timestamp, in Unix seconds. */
  readonly now: number;
  readonly provider: Address;
  readonly account: Address;
  readonly domain: MarketDomain;
  readonly reader: ChainReader;
  readonly relays: RelayClient;
  readonly sandbox: Pick<SandboxPort, "supports">;
  /** The policy's `requesters.allow`. Offers to them reserve funds. */
  readonly known: readonly Address[];
  /** Whether this is the requester's newest request. */
  readonly isNewest?: boolean;
  /** For an order's job, its consumer. */
  readonly consumer?: Address | undefined;
  readonly signal: AbortSignal;
}): Promise<RequestFacts> {
  const { request, requirements, provider, account, reader, sandbox } = input;
  const { token, requester } = request;
  const jobId = jobIdOf(request, input.domain);

  // An existing offer for the same request doesn't count against it.
  const others = [...input.state.jobs].filter(([id]) => id !== jobId);
  const state = { ...input.state, jobs: new Map(others) };
  const isOwnKey = account.toLowerCase() === provider.toLowerCase();

  const [
    free,
    reserve,
    requesterFree,
    requesterBalance,
    onProbation,
    gasBalance,
    gasPrice,
    authorization,
    packageBytes,
    wasOpened,
    dataFeePerGas,
  ] = await Promise.all([
    reader.free(token, provider),
    isOwnKey ? 0n : (reader.reserve?.(provider, account, token) ?? 0n),
    reader.free(token, requester),
    reader.tokenBalance(token, requester),
    reader.onProbation(provider),
    reader.gasBalance(account),
    reader.gasPrice(),
    isOwnKey ? undefined : reader.authorization(provider, account, token),
    fetchPackageSize(input.relays, request, input.signal),
    reader.wasOpened?.(jobId) ?? false,
    reader.dataFeePerGas?.(),
  ]);

  // Requests are free, so others' unused offers don't count here. The strangers' share limits them.
  const requesterKey = (input.consumer ?? requester).toLowerCase() as Address;
  // A requester who abandoned older requests needn't wait for those offers to expire.
  const isFresh = input.isNewest === true && !hasRecentOffer(state, requesterKey, input.now);
  const counted = isFresh ? input.known : [...input.known, requesterKey];
  const { count, promised, callbackGas } = liveOffers(state, token, counted);
  const open = openJobs(state.jobs.values(), provider);

  return {
    now: input.now,
    ...(input.consumer && { consumer: input.consumer }),
    provider,
    // The reserve is unavailable, since the market rejects offers that would use it.
    free: free > reserve ? free - reserve : 0n,
    promised,
    liveOffers: count,
    allOffers: liveOffers(state, token).count,
    toRequester: isFresh ? { count: 0, promised: 0n } : liveOffers(state, token, [requesterKey]),
    wasOpened,
    requesterFunds: requesterFree + requesterBalance,
    onProbation,
    gasBalance,
    gasPrice,
    dataFeePerGas,
    openJobs: open.length,
    callbackGas: callbackGas + sumCallbackGas(open),
    engineSupported: sandbox.supports(requirements),
    authorization,
    packageBytes,
  };
}

/** How often one requester can get an offer that ignores their earlier ones. */
const FRESH_OFFER_INTERVAL_S = 10;

function hasRecentOffer({ jobs }: AgentState, requester: Address, now: number): boolean {
  return [...jobs.values()].some(
    ({ offer, request }) =>
      offer !== undefined && offer.at > now - FRESH_OFFER_INTERVAL_S && request?.requester.toLowerCase() === requester,
  );
}

async function fetchPackageSize(
  relays: RelayClient,
  request: Request,
  signal: AbortSignal,
): Promise<number | undefined> {
  try {
    const root = await relays.getBlock(cidOfPackage(request.packageHash), { signal });
    return readPackageRoot(request.packageHash, root).totalBytes;
  } catch {
    // Usually not uploaded yet; the price then assumes the largest package.
    return undefined;
  }
}
