import { addresses } from "@quorate/abi";
import { type BlockSource, viemBlockSource } from "@quorate/chain";
import { type Clock, type Logger, type Package, silentLogger, systemClock } from "@quorate/core";
import type { EnvelopeSigner, RelayClient } from "@quorate/wire";
import type { Hex } from "viem";
import { getFunds } from "../actions/get-funds.ts";
import type { Certificate } from "../certificates/certificate.ts";
import { type CertifyOptions, certifyJob } from "../certificates/certify-job.ts";
import { domainOf, type MarketClient } from "../client.ts";
import { accountOf } from "../internal/send-call.ts";
import type { TrustedHistory } from "../trust/history.ts";
import { planReplication, type ReplicationPlan } from "../trust/plan-replication.ts";
import type { TrustPolicy } from "../trust/policy.ts";
import type { Selection } from "../trust/select-offers.ts";
import { escrowBoundOf } from "./build-request.ts";
import {
  type CollectOffersOptions,
  collectOffers,
  type DiagnoseOffersOptions,
  diagnoseOffers,
  type OfferDiagnosis,
} from "./collect-offers.ts";
import type { RequesterContext, SelfHelp } from "./context.ts";
import type { JobResult } from "./deliveries.ts";
import type { ReceivedOffer } from "./examine-offer.ts";
import { fetchPackage } from "./fetch-package.ts";
import { type FetchResultOptions, fetchResult } from "./fetch-result.ts";
import { findJobsAgain, requireRecord } from "./find-again.ts";
import type { JobView } from "./job-view.ts";
import type { RequesterKeyStore } from "./key-store.ts";
import { makePackage, type PackageMaker, type PreparedPackage } from "./make-package.ts";
import { type MapOptions, type MapParameters, type MappedJob, mapTasks } from "./map-tasks.ts";
import { type OpenedResult, openResult, type SealedResult } from "./open-result.ts";
import { type OpenedJob, type OpenSelectedJobOptions, openSelectedJob } from "./open-selected-job.ts";
import type { PublishVia } from "./publish.ts";
import type { JobRecord } from "./record.ts";
import { continueRequest, type RequestedJob, type RequestJobParameters, requestJob } from "./request-job.ts";
import { type ResumedJob, resumeJob } from "./resume-job.ts";
import { type SelectOffersOptions, selectPanel } from "./select-panel.ts";
import { shareHead } from "./share-head.ts";
import { type WatchJobOptions, watchJob } from "./watch-job.ts";

/** Ports and settings of {@link createRequester}. */
export type RequesterOptions = {
  /** With the wallet of the account that pays. */
  readonly client: MarketClient;
  readonly relays: RelayClient;
  readonly keyStore: RequesterKeyStore;
  readonly trustPolicy: TrustPolicy;
  /** What is known of providers, from `buildHistory`. Default: nothing. */
  readonly history?: TrustedHistory;
  readonly clock?: Clock;
  readonly logger?: Logger;
  /** Signs relay messages as the requester. Default: the wallet's account. */
  readonly signer?: EnvelopeSigner;
  /** Relays that must hold package and request. Default 1. */
  readonly leastRelays?: number;
  /** Nodes that jobs are followed on. Default: the client's own. */
  readonly sources?: readonly BlockSource[];
  /** First block with an event of the market. Default: from the address book, else 0. */
  readonly fromBlock?: number;
  /** Blocks until an event or receipt counts, its own included. Default 1. */
  readonly confirmations?: number;
  /** Between looks at the chain, milliseconds. Default 1,000. */
  readonly pollIntervalMs?: number;
  /** When to do what is others' duty. Default `late`: once half of the window is over. */
  readonly selfHelp?: SelfHelp;
  /** From `deriveRequesterSecret`: keys of jobs are derived from it instead of random, and found again. */
  readonly secret?: Uint8Array;
  /** Others of `deriveRequesterSecrets`: jobs are found again with them too, and new ones get no keys from them. */
  readonly earlierSecrets?: readonly Uint8Array[];
  /** Encodes and encrypts packages that the requester makes by itself, as `map` does: a page has a worker do it. Default: here. */
  readonly makePackage?: PackageMaker;
  /** Opens and hashes a delivered result: a page has a worker do it. Default: here. */
  readonly openResult?: (delivery: SealedResult) => Promise<OpenedResult>;
};

/** Options of calls that can be stopped. */
export type CallOptions = { readonly signal?: AbortSignal };

/** A requester: everything from a package to its checked result. */
export type Requester = {
  /** Requests a job: keys stored, package uploaded, request published. See `requestJob`. */
  requestJob(parameters: RequestJobParameters, options?: CallOptions): Promise<RequestedJob>;
  /** Uploads and publishes what an interrupted `requestJob` had stored. */
  continueRequest(
    jobId: Hex,
    parameters: { readonly prepared: PreparedPackage; readonly via?: PublishVia },
    options?: CallOptions,
  ): Promise<RequestedJob>;
  /** Offers as they arrive, opened, verified and judged. */
  collectOffers(jobId: Hex, options?: CollectOffersOptions): AsyncIterable<ReceivedOffer>;
  /** Why there are none, or too few. */
  diagnoseOffers(
    jobId: Hex,
    received: readonly ReceivedOffer[],
    options?: DiagnoseOffersOptions,
  ): Promise<readonly OfferDiagnosis[]>;
  /** Judges the offers again by the state of now, and picks seats, spares and shadows. */
  selectOffers(jobId: Hex, received: readonly ReceivedOffer[], options?: SelectOffersOptions): Promise<Selection>;
  /** Opens the job; may be repeated after any interruption and pays once. */
  openJob(jobId: Hex, selection?: Selection, options?: OpenSelectedJobOptions): Promise<OpenedJob>;
  /** The job's state from now on, until it is settled. */
  watchJob(jobId: Hex, options?: WatchJobOptions): AsyncIterable<JobView>;
  /** The result, held against what the chain settled. */
  fetchResult(jobId: Hex, options?: FetchResultOptions): Promise<JobResult>;
  /** Program and data of a job, for as long as relays have them. Interpreters are only named. */
  fetchPackage(jobId: Hex, options?: CallOptions): Promise<Package>;
  /** A certificate of an accepted result, for anybody to check with `checkCertificate`. */
  certify(jobId: Hex, options?: CertifyOptions): Promise<Certificate>;
  /**
   * Runs a program once for each of many tasks, in as many jobs as it takes.
   *
   * @example
   * ```ts
   * const tasks = [1, 2, 3].map((seed) => ({ args: [`seed=${seed}`] }));
   * for await (const { first, results } of requester.map({ manifest, files, tasks, perJob: 100, wishes })) …
   * ```
   */
  map(parameters: MapParameters, options?: MapOptions): AsyncIterable<MappedJob>;
  /** Where a job stands, from key store and chain. */
  resume(jobId: Hex, options?: CallOptions): Promise<ResumedJob>;
  /** All jobs of the key store, oldest first. */
  listJobs(): Promise<readonly JobRecord[]>;
  /**
   * Brings jobs back into an empty key store: looks on chain for those that the wallet's account opened with keys that follow from
   * its secrets. A single one is found by its id too, by whatever needs its keys.
   *
   * @returns What was added, newest first.
   * @throws FatalError `WALLET_MISSING`, `SEARCH_INCOMPLETE` (what was found until then is stored); RetryableError `NODE_UNREACHABLE`, `NODE_REFUSED`.
   */
  findJobs(options?: CallOptions): Promise<readonly JobRecord[]>;
  /** How many places the trust policy asks for, given the known history. */
  plan(): ReplicationPlan;
};

/** Fills in the defaults of what a requester works with. */
export function createContext(options: RequesterOptions): RequesterContext {
  const { client, pollIntervalMs = 1_000 } = options;
  const sources = options.sources ?? [viemBlockSource(client.public as Parameters<typeof viemBlockSource>[0])];
  const account = client.wallet?.account;
  const wallet = client.wallet;
  const walletSigner: EnvelopeSigner | undefined =
    account === undefined || wallet === undefined
      ? undefined
      : {
          address: account.address,
          signTypedData: (typedData: Parameters<typeof wallet.signTypedData>[0]) =>
            wallet.signTypedData({ ...typedData, account }),
        };
  return {
    client,
    domain: domainOf(client),
    relays: options.relays,
    keyStore: options.keyStore,
    policy: options.trustPolicy,
    history: options.history ?? new Map(),
    clock: options.clock ?? systemClock,
    logger: options.logger ?? silentLogger,
    signer: options.signer ?? walletSigner,
    leastRelays: options.leastRelays ?? 1,
    sources: sources.map((source) => shareHead(source, pollIntervalMs / 2)),
    fromBlock: options.fromBlock ?? addresses[client.chainId]?.deployedAtBlock ?? 0,
    confirmations: options.confirmations ?? 1,
    pollIntervalMs,
    selfHelp: options.selfHelp ?? "late",
    makePackage: options.makePackage ?? makePackage,
    openResult: options.openResult ?? openResult,
    secrets: [...(options.secret === undefined ? [] : [options.secret]), ...(options.earlierSecrets ?? [])],
  };
}

/**
 * Creates a requester's client. It holds no state of its own: what it must not forget is in the key store, the rest on chain.
 *
 * @param options Ports and settings.
 */
export function createRequester(options: RequesterOptions): Requester {
  const { client } = options;
  const context = createContext(options);
  return {
    requestJob: (parameters, call = {}) => requestJob(context, parameters, { ...call, secret: options.secret }),
    continueRequest: (jobId, parameters, call = {}) => continueRequest(context, jobId, parameters, call.signal),
    collectOffers: (jobId, call) => collectOffers(context, jobId, call),
    async diagnoseOffers(jobId, received, call = {}) {
      const { request } = await requireRecord(context, jobId);
      const { free, wallet } = await getFunds(client, { token: request.token, account: request.requester });
      const funds = { available: free + wallet, needed: escrowBoundOf(request) };
      return diagnoseOffers(context, jobId, received, funds, call);
    },
    selectOffers: (jobId, received, call) => selectPanel(context, jobId, received, call),
    openJob: (jobId, selection, call) => openSelectedJob(context, jobId, selection, call),
    watchJob: (jobId, call) => watchJob(context, jobId, call),
    fetchResult: (jobId, call) => fetchResult(context, jobId, call),
    fetchPackage: (jobId, call) => fetchPackage(context, jobId, call),
    certify: (jobId, call) => certifyJob(context, jobId, call),
    resume: (jobId, call) => resumeJob(context, jobId, call?.signal),
    listJobs: () => context.keyStore.list(),
    findJobs: async (call = {}) => findJobsAgain(context, accountOf(client).address, call.signal),
    plan: () => planReplication(context.history, context.policy),
    map: (parameters, call = {}) => mapTasks(context, parameters, { ...call, secret: options.secret }),
  };
}
