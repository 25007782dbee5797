import type { Request } from "@quorate/core";
import type { RunResult } from "@quorate/sandbox";
import type { Address, Hex } from "viem";
import type { Selection } from "../market/trust/select-offers.ts";
import type { MakePackageParameters } from "../programs/make-package.ts";
import type { AutoLimits } from "./limits.ts";
import type { DiagnoseOffersOptions } from "./steps/offers/diagnose-offers.ts";
import type { ReceivedOffer } from "./steps/offers/examine-offer.ts";
import type { OpenedJob, OpenSelectedJobOptions } from "./steps/payment/open-selected-job.ts";
import type { JobOptions } from "./steps/request/job-options.ts";
import type { PublishVia } from "./steps/request/publish.ts";
import type { ChainWait } from "./steps/results/wait-for-finality.ts";
import type { JobView } from "./steps/tracking/job-view.ts";

/** What to run, and on which terms. */
export type RunParameters = {
  readonly package: Omit<MakePackageParameters, "packageKey">;
  /** Terms of the first job. A second panel gets the same ones with more seats. */
  readonly options: JobOptions;
  /**
   * `two-first` pays two providers, which have to agree, and asks three only if they don't. It needs a second panel.
   * Default `majority`: the seats of `options`.
   */
  readonly replication?: "majority" | "two-first" | undefined;
  /**
   * Whether a job that ends without a quorum, with reports, or with a wrong result is requested again from other
   * providers. Default true, except with a callback, where a contract has already been told the first outcome.
   */
  readonly secondPanel?: boolean | undefined;
  /** The most that all jobs of the run may cost together, in base units. Default: what both panels can cost. */
  readonly maxTotal?: bigint | undefined;
  /**
   * Whether the program runs here first, so that a failure costs nothing and a wrong result is caught. Pass the result
   * of a run of exactly this package if you have one. Default true.
   */
  readonly localRun?: boolean | RunResult | undefined;
  /**
   * The package's limits that are only defaults, with those values. The local run raises them as far as the program
   * needs, and a later call continues the run whatever they became. Default: none, so every limit is exact.
   */
  readonly autoLimits?: AutoLimits | undefined;
  /** Providers to choose before cheaper ones for the first panel. The trust policy still applies. */
  readonly preferred?: readonly Address[] | undefined;
  /** Providers that neither panel may have, even if the trust policy accepts them. */
  readonly excluded?: readonly Address[] | undefined;
  /**
   * An idempotency key: calls with the same one share a run, also after it has finished. Without it, a call continues
   * an unfinished run of the same package and terms.
   */
  readonly id?: string | undefined;
  /** Your name for the job. It stays in the key store. */
  readonly label?: string | undefined;
  /** Lets everyone read the program, data and result. Default false. */
  readonly public?: boolean | undefined;
  /** Where the request is published. Default: on relays, or on chain for a smart account. */
  readonly via?: PublishVia | undefined;
  /** From `fetchOriginsForRun`, if the package has its files. */
  readonly snapshot?: RunSnapshot | undefined;
};

/** The blocks that were chosen for a run's recipes, so that a later call can fetch the same data. */
export type RunSnapshot = {
  /** Hash of the account and the recipes. */
  readonly key: string;
  /** Block numbers by chain ID. */
  readonly blocks: Readonly<Record<string, number>>;
};

/** How a settled job ended. `wrong`: a quorum agreed, but the local run contradicts it. */
export type AttemptOutcome = "result" | "failed" | "reported" | "inconclusive" | "wrong";

/** One job of a run. */
export type RunAttempt = {
  readonly jobId: Hex;
  /** Set once the job is settled. */
  readonly end?:
    | {
        readonly outcome: AttemptOutcome;
        /** Base units, without gas. */
        readonly cost: bigint;
        /** Providers that held a seat. */
        readonly panel: readonly Address[];
        /** Those that revealed something other than the local run's result. */
        readonly dishonest: readonly Address[];
        /** Those that were late, declined, or reported that they couldn't run it. */
        readonly unable: readonly Address[];
        /** Set if the providers' engine couldn't run here, so `dishonest` rests on another engine's result. */
        readonly unconfirmed?: true | undefined;
        /** Set if the job's events were pruned. `cost` is then the most it can have cost, and nobody's vote is known. */
        readonly pruned?: true | undefined;
      }
    | undefined;
};

/** The saved state of a run: one or two jobs under one budget. It holds no keys and no data. */
export type Run = {
  readonly version: 1;
  /** Its key in the run store. */
  readonly key: string;
  /** Hash of the account, package and terms, by which a later call recognizes the run. */
  readonly fingerprint: string;
  /** In Unix milliseconds. */
  readonly createdAt: number;
  readonly secondPanel: boolean;
  /** Base units. It never rises. */
  readonly maxTotal: bigint;
  readonly via: PublishVia;
  readonly public: boolean;
  readonly preferred: readonly Address[];
  readonly excluded?: readonly Address[] | undefined;
  readonly snapshot?: RunSnapshot | undefined;
  /** Trusted providers that made an offer for the first job. */
  readonly candidates: readonly Address[];
  /** Oldest first. The last one has the result, if any does. */
  readonly attempts: readonly RunAttempt[];
  /** Unpaid requests that a later one took the place of. They are never paid for. */
  readonly replaced?: readonly Hex[] | undefined;
  /** Unix ms. Set once the result was handed over, or it's certain that there won't be one. */
  readonly finishedAt?: number | undefined;
};

/** What the requester is asked to agree to, once, before the first payment. */
export type RunProposal = {
  readonly jobId: Hex;
  readonly request: Request;
  readonly selection: Selection;
  /** What opening this job puts in escrow, in base units. */
  readonly escrow: bigint;
  readonly secondPanel: boolean;
  /** The most that the run can cost, a second panel included, in base units. */
  readonly maxTotal: bigint;
};

/** The terms of a second panel, or what rules one out. */
export type SecondPanelPlan =
  | { readonly options: JobOptions; readonly obstacle?: undefined }
  | { readonly options?: undefined; readonly obstacle: "providers" | "budget" };

/** Progress of a run. */
export type RunEvent =
  | { readonly type: "localRun"; readonly purpose: "preview" | "verify" | "recover" }
  /** An earlier call had started this run. */
  | { readonly type: "resumed"; readonly jobId: Hex; readonly run: Run }
  | {
      readonly type: "requested";
      readonly jobId: Hex;
      readonly request: Request;
      readonly run: Run;
      readonly missingRelays: readonly string[];
    }
  | { readonly type: "offer"; readonly jobId: Hex; readonly offer: ReceivedOffer; readonly selection: Selection }
  | { readonly type: "selected"; readonly jobId: Hex; readonly selection: Selection }
  | { readonly type: "opened"; readonly jobId: Hex; readonly opened: OpenedJob }
  | { readonly type: "status"; readonly jobId: Hex; readonly view: JobView }
  | { readonly type: "settled"; readonly jobId: Hex; readonly end: NonNullable<RunAttempt["end"]>; readonly run: Run }
  /** A second panel follows the job `jobId`. */
  | { readonly type: "secondPanel"; readonly jobId: Hex; readonly reason: AttemptOutcome; readonly seats: number };

/** The result of a run. It matches the settled hash, and the local run if there was one. */
export type RunOutput = {
  /** The job that has the result. Certify this one. */
  readonly jobId: Hex;
  /** `readProgramResult` splits it into output and files. */
  readonly bytes: Uint8Array;
  /** The program's standard output, decoded as UTF-8. */
  readonly text: string;
  readonly resultHash: Hex;
  /** A provider that delivered it or voted for it, or the requester if it was recomputed. */
  readonly from: Address;
  /** False if only one RPC endpoint vouches for the settlement. */
  readonly confirmed: boolean;
  /** Whether a run on this machine gave the same result. */
  readonly verified: boolean;
  /** Whether a delivery was awaited and none came, so that the result was computed here. */
  readonly recomputed: boolean;
  /** What all jobs of the run cost, in base units, without gas. */
  readonly cost: bigint;
  /** Set if a job's events were pruned. `cost` is then an upper bound. */
  readonly pruned?: true;
  /** Providers of any of its jobs that revealed something other than this machine's result. */
  readonly dishonest: readonly Address[];
  readonly run: Run;
  /** Says so if it was paid for when its program or data was read differently, as before an update. */
  readonly warnings?: readonly string[];
};

/** Callbacks and timeouts of a run. */
export type RunOptions = {
  /** Stops this call, but not a job that is already paid for. Repeat the call to resume. */
  readonly signal?: AbortSignal | undefined;
  /** Gets each step, with a `type` such as `requested`, `opened`, `settled` or `secondPanel`. */
  readonly onEvent?: ((event: RunEvent) => void) | undefined;
  /** Told what a settled job's result is waiting for, and about how long. Not called with `deliveryTimeoutMs`. */
  readonly onWait?: ((wait: ChainWait) => void) | undefined;
  /** Asked before the first payment. False ends the call with `RUN_DECLINED`. Default: agree. */
  readonly confirm?: ((proposal: RunProposal) => boolean | Promise<boolean>) | undefined;
  /**
   * Asked before a second panel is requested, and before the run ends for lack of one. False ends the call with
   * `RUN_DECLINED` and leaves the run unfinished, so that a person can get to their wallet or trust more providers.
   * Default: agree.
   */
  readonly confirmSecondPanel?: ((plan: SecondPanelPlan) => boolean | Promise<boolean>) | undefined;
  /**
   * How to treat a payment that an earlier call left unfinished. Default: wait for it, and send it again if it had no
   * effect.
   */
  readonly pendingPayment?: Pick<OpenSelectedJobOptions, "nothingIsPending" | "onlyLook" | "raiseFee"> | undefined;
  /** Whether to ask providers for a missing result again, which the wallet has to sign. Default true. */
  readonly redelivery?: boolean | undefined;
  /** Saves the result. The run counts as finished only after this resolves, so a crash in between doesn't pay again. */
  readonly onResult?: ((output: RunOutput) => void | Promise<void>) | undefined;
  /** How amounts and settings are written in the message that explains too few offers. */
  readonly diagnose?: Omit<DiagnoseOffersOptions, "signal"> | undefined;
  /** How long to wait for offers. Default: 120,000, or more if confirmations take long. */
  readonly offersTimeoutMs?: number | undefined;
  /** Chooses as soon as this many trusted providers have offered. Default: when no more offers come. */
  readonly minOffers?: number | undefined;
  /**
   * Whether to wait until the timeout for spares and shadows, once every seat is filled. Default: while
   * an online provider has yet to offer, but false on a connection.
   */
  readonly waitForSpares?: boolean | undefined;
  /**
   * Runs the settled job's program here, unless this call has, and compares. For a job that was started without a
   * preview.
   */
  readonly verify?: boolean | undefined;
  /**
   * How long to wait for a provider to deliver, before recomputing the result. Default: not at all if this call's
   * preview has the result. Otherwise until the settlement is final, which providers wait for, and then a minute or two.
   */
  readonly deliveryTimeoutMs?: number | undefined;
};
