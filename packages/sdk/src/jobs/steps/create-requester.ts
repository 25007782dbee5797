import { addresses } from "@quorate/abi";
import { type BlockSource, chainOf, getPollIntervalMs, viemBlockSource } from "@quorate/chain/internal";
import {
  type Clock,
  checkOptions,
  type Logger,
  type OptionNames,
  type Package,
  silentLogger,
  systemClock,
} from "@quorate/core/internal";
import type { EnvelopeSigner, RelayClient } from "@quorate/wire";
import type { Hex } from "viem";
import { getMarketDomain, type MarketClient } from "../../chain/clients/market-client.ts";
import { requireAccount } from "../../chain/sending/send-call.ts";
import { pickOptions } from "../../common/pick-options.ts";
import type { TrustedHistory } from "../../market/trust/history.ts";
import { planReplication, type ReplicationPlan } from "../../market/trust/plan-replication.ts";
import type { TrustPolicy } from "../../market/trust/policy.ts";
import type { Selection } from "../../market/trust/select-offers.ts";
import {
  MAKE_PACKAGE_PARAMETERS,
  makePackage,
  type PackageMaker,
  type PreparedPackage,
} from "../../programs/make-package.ts";
import type { Certificate } from "../../verify/parse/certificate.ts";
import type { KeeperFallback, RequesterContext, RequesterContract } from "./context.ts";
import type { CollectOffersOptions } from "./offers/collect-offers.ts";
import type { DiagnoseOffersOptions, OfferDiagnosis } from "./offers/diagnose-offers.ts";
import type { ReceivedOffer } from "./offers/examine-offer.ts";
import type { SelectOffersOptions } from "./offers/select-panel.ts";
import type { OpenedJob, OpenSelectedJobOptions } from "./payment/open-selected-job.ts";
import { JOB_OPTIONS } from "./request/job-options.ts";
import type { PublishVia } from "./request/publish.ts";
import { continueRequest, type RequestedJob, type RequestJobParameters, requestJob } from "./request/request-job.ts";
import type { CertifyOptions } from "./results/certify-job.ts";
import type { JobResult } from "./results/deliveries.ts";
import { fetchPackage } from "./results/fetch-package.ts";
import type { FetchResultOptions } from "./results/fetch-result.ts";
import { type OpenedResult, openResult, type SealedResult } from "./results/open-result.ts";
import type { RequesterKeyStore } from "./storage/key-store.ts";
import type { JobRecord } from "./storage/record.ts";
import { cacheHead } from "./tracking/cache-head.ts";
import type { JobView } from "./tracking/job-view.ts";
import { recoverJobs } from "./tracking/recover-job.ts";
import { type ResumedJob, resumeJob } from "./tracking/resume-job.ts";
import type { WatchJobOptions } from "./tracking/watch-job.ts";

/** Options of {@link createRequester}. */
export type RequesterOptions = {
  /** Has the wallet that pays. */
  readonly client: MarketClient;
  /** Requests and pays instead of the wallet. Its jobs must be public, and announced on chain. */
  readonly contract?: RequesterContract | undefined;
  readonly relays: RelayClient;
  readonly keyStore: RequesterKeyStore;
  readonly trustPolicy: TrustPolicy;
  /** The providers' track records, from `buildHistory`. Default: none. */
  readonly history?: TrustedHistory;
  /** Reads track records from the chain as offers need them, instead of `history`, and saves its search there. */
  readonly trackRecords?: RequesterContext["trackRecords"];
  /** The market's founders and admitted accounts, such as its `Network`. Default: none. */
  readonly roster?: RequesterContext["roster"];
  readonly clock?: Clock;
  readonly logger?: Logger;
  /** Signs relay messages as the requester. Default: the wallet's account. */
  readonly signer?: EnvelopeSigner | undefined;
  /** How providers learn of a request that names no way, such as a batch's. A contract account needs `chain`. */
  readonly via?: PublishVia | undefined;
  /** How many relays must accept the package and the request. Default 1. */
  readonly leastRelays?: number;
  /** The RPC endpoints for following jobs. Default: the client's. */
  readonly sources?: readonly BlockSource[];
  /** The first block that can have market events. Default: the address book's, or else 0. */
  readonly fromBlock?: number;
  /** Blocks to wait for an event or a transaction, including its own. Default 1. */
  readonly confirmations?: number;
  /** How often to poll the chain, in milliseconds. Default: twice a block, between 1,000 and 4,000. */
  readonly pollIntervalMs?: number;
  /**
   * When to step in as a keeper, and send the transactions that providers normally send. Default `late`: after half of
   * the window.
   */
  readonly selfHelp?: KeeperFallback;
  /** From `deriveRequesterSecrets`. Job keys are derived from it rather than random, so they can be recovered. */
  readonly secret?: Uint8Array | undefined;
  /** The other secrets from `deriveRequesterSecrets`. New jobs don't use them. */
  readonly earlierSecrets?: readonly Uint8Array[] | undefined;
  /**
   * Encodes and encrypts the packages that the requester builds itself, as in a batch. A web page can use a worker for
   * this. Default: this thread.
   */
  readonly makePackage?: PackageMaker;
  /** Decrypts and hashes a delivered result. A web page can use a worker for this. Default: this thread. */
  readonly openResult?: (delivery: SealedResult) => Promise<OpenedResult>;
};

/** Options of calls that can be aborted. */
export type CallOptions = { readonly signal?: AbortSignal };

/** The individual steps of a job, from its package to its verified result. */
export type Requester = {
  /** Stores a new job's keys, uploads its package, and publishes its request. */
  requestJob(parameters: RequestJobParameters, options?: CallOptions): Promise<RequestedJob>;
  /** Finishes uploading and publishing after an interrupted `requestJob`. */
  continueRequest(
    jobId: Hex,
    parameters: { readonly prepared: PreparedPackage; readonly via?: PublishVia },
    options?: CallOptions,
  ): Promise<RequestedJob>;
  /** Yields offers as they arrive, decrypted, verified and judged. */
  collectOffers(jobId: Hex, options?: CollectOffersOptions): AsyncIterable<ReceivedOffer>;
  /** Explains why there are too few offers. */
  diagnoseOffers(
    jobId: Hex,
    received: readonly ReceivedOffer[],
    options?: DiagnoseOffersOptions,
  ): Promise<readonly OfferDiagnosis[]>;
  /** Rechecks the offers against the current chain state, and picks seats, spares and shadows. */
  selectOffers(jobId: Hex, received: readonly ReceivedOffer[], options?: SelectOffersOptions): Promise<Selection>;
  /** Opens the job. It's safe to repeat after an interruption, and never pays twice. */
  openJob(jobId: Hex, selection?: Selection, options?: OpenSelectedJobOptions): Promise<OpenedJob>;
  /** Yields the job's state until it's settled. */
  watchJob(jobId: Hex, options?: WatchJobOptions): AsyncIterable<JobView>;
  /** Fetches the result, and verifies it against the settled hash. */
  fetchResult(jobId: Hex, options?: FetchResultOptions): Promise<JobResult>;
  /** Fetches a job's program and data while relays still have them. Interpreters are only referenced. */
  fetchPackage(jobId: Hex, options?: CallOptions): Promise<Package>;
  /** Creates a certificate for an accepted result, which anyone can verify with `checkCertificate`. */
  certify(jobId: Hex, options?: CertifyOptions): Promise<Certificate>;
  /** Returns a job's stage, from the key store and the chain. */
  resume(jobId: Hex, options?: CallOptions): Promise<ResumedJob>;
  /** Lists all jobs in the key store, oldest first. */
  listJobs(): Promise<readonly JobRecord[]>;
  /**
   * Restores a key store from the chain, by finding the account's jobs whose keys were derived from its secrets. Any
   * method that needs a job's keys also recovers that one job by its ID.
   *
   * @returns The jobs that were added, newest first.
   * @throws FatalError `WALLET_MISSING`, `SEARCH_INCOMPLETE` (the jobs found so far are stored); RetryableError
   *   `NODE_UNREACHABLE`, `NODE_REFUSED`.
   */
  findJobs(options?: CallOptions): Promise<readonly JobRecord[]>;
  /** Plans the panel size that the trust policy requires, given the known history. */
  plan(): ReplicationPlan;
};

/** Builds a requester's context, with defaults filled in. */
export function createRequesterContext(
  options: RequesterOptions & Pick<RequesterContext, "runStore">,
): RequesterContext {
  const { client } = options;
  const preset = chainOf(client.chainId);
  const { pollIntervalMs = preset ? getPollIntervalMs(preset) : 1_000 } = options;
  const sources = options.sources ?? [viemBlockSource(client.public as Parameters<typeof viemBlockSource>[0])];

  return {
    client,
    contract: options.contract,
    domain: getMarketDomain(client),
    relays: options.relays,
    keyStore: options.keyStore,
    runStore: options.runStore,
    trustPolicy: options.trustPolicy,
    history: options.history ?? new Map(),
    trackRecords: options.trackRecords,
    roster: options.roster,
    clock: options.clock ?? systemClock,
    logger: options.logger ?? silentLogger,
    signer: options.signer,
    leastRelays: options.leastRelays ?? 1,
    via: options.via,
    sources: sources.map((source) => cacheHead(source, pollIntervalMs / 2)),
    fromBlock: options.fromBlock ?? addresses[client.chainId]?.deployedAtBlock ?? 0,
    confirmations: options.confirmations ?? 1,
    pollIntervalMs,
    selfHelp: options.selfHelp ?? "late",
    // A front end's package has members of its own.
    makePackage: (given) => (options.makePackage ?? makePackage)(pickOptions(given, MAKE_PACKAGE_PARAMETERS)),
    openResult: options.openResult ?? openResult,
    secret: options.secret,
    earlierSecrets: options.earlierSecrets,
    steps: { panels: new Map(), waitingJobs: 0 },
  };
}

/** A client may be spread into the options of another, so these are all of its members. */
export const REQUESTER_OPTIONS: OptionNames<RequesterContext> = {
  domain: true,
  steps: true,
  runStore: true,
  client: true,
  contract: true,
  relays: true,
  keyStore: true,
  trustPolicy: true,
  history: true,
  trackRecords: true,
  roster: true,
  clock: true,
  logger: true,
  signer: true,
  via: { chain: true, relays: true, both: true },
  leastRelays: true,
  sources: true,
  fromBlock: true,
  confirmations: true,
  pollIntervalMs: true,
  selfHelp: { off: true, late: true, always: true },
  secret: true,
  earlierSecrets: true,
  makePackage: true,
  openResult: true,
};

/** Creates a requester. It's stateless: everything is either in the key store or on chain. */
export function createRequester(options: RequesterOptions): Requester {
  checkOptions("createRequester", options, REQUESTER_OPTIONS);
  return bindRequester(createRequesterContext(options));
}

/** Binds the steps to a context. */
export function bindRequester(context: RequesterContext): Requester {
  const { client } = context;
  return {
    requestJob: async (parameters, call = {}) => {
      checkOptions("requestJob", parameters, {
        prepared: true,
        wishes: true,
        via: { chain: true, relays: true, both: true },
        label: true,
        nonce: true,
        public: "boolean",
      });
      checkOptions("requestJob", parameters.wishes, JOB_OPTIONS);
      checkOptions("requestJob", call, { signal: true });
      return requestJob(context, parameters, call);
    },
    continueRequest: async (jobId, parameters, call = {}) => {
      checkOptions("continueRequest", parameters, { prepared: true, via: { chain: true, relays: true, both: true } });
      checkOptions("continueRequest", call, { signal: true });
      return continueRequest(context, jobId, parameters, call.signal);
    },
    // Loaded on first use, because most requests get their offers.
    async diagnoseOffers(jobId, received, call) {
      checkOptions("diagnoseOffers", call, { signal: true, format: true, describe: true });
      const { diagnoseOffers } = await import("./offers/diagnose-offers.ts");
      return diagnoseOffers(context, jobId, received, call);
    },
    // The steps that select and pay are loaded on first use, because most pages only read.
    async *collectOffers(jobId, call) {
      checkOptions("collectOffers", call, { signal: true, timeoutMs: true });
      const { collectOffers } = await import("./offers/collect-offers.ts");
      yield* collectOffers(context, jobId, call);
    },
    async selectOffers(jobId, received, call) {
      checkOptions("selectOffers", call, { rank: true, recheck: "boolean" });
      const { selectPanel } = await import("./offers/select-panel.ts");
      return selectPanel(context, jobId, received, call);
    },
    async openJob(jobId, selection, call) {
      checkOptions("openJob", call, {
        signal: true,
        funding: { auto: true, permit: true, deposit: true, none: true },
        timeoutMs: true,
        nothingIsPending: "boolean",
        onlyLook: "boolean",
        raiseFee: "boolean",
      });
      const { openSelectedJob } = await import("./payment/open-selected-job.ts");
      return openSelectedJob(context, jobId, selection, call);
    },
    // So are those that come after the payment.
    async *watchJob(jobId, call) {
      checkOptions("watchJob", call, {
        signal: true,
        requestedIn: true,
        selfHelp: { off: true, late: true, always: true },
        throwOnLostPayment: "boolean",
      });
      const { watchJob } = await import("./tracking/watch-job.ts");
      yield* watchJob(context, jobId, call);
    },
    async fetchResult(jobId, call) {
      checkOptions("fetchResult", call, {
        signal: true,
        timeoutMs: true,
        onWait: true,
        redelivery: "boolean",
        known: true,
      });
      const { fetchResult } = await import("./results/fetch-result.ts");
      return fetchResult(context, jobId, call);
    },
    fetchPackage: async (jobId, call) => {
      checkOptions("fetchPackage", call, { signal: true });
      return fetchPackage(context, jobId, call);
    },
    async certify(jobId, call) {
      checkOptions("certify", call, {
        shows: { result: true, program: true, everything: true },
        title: true,
        evidence: "boolean",
        signal: true,
      });
      const { certifyJob } = await import("./results/certify-job.ts");
      return certifyJob(context, jobId, call);
    },
    resume: async (jobId, call) => {
      checkOptions("resume", call, { signal: true });
      return resumeJob(context, jobId, call?.signal);
    },
    listJobs: () => context.keyStore.list(),
    findJobs: async (call = {}) => {
      checkOptions("findJobs", call, { signal: true });
      return recoverJobs(context, requireAccount(client).address, call.signal);
    },
    plan: () => planReplication(context.history, context.trustPolicy),
  };
}
