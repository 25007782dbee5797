// `connect` imports these types, so they can't depend on the GPL packages.
import type { Quote } from "@quorate/core/internal";
import type {
  ExpectedStatement,
  IdentityDocument,
  KeyRisk,
  KnownVerifiers,
  StatementInput,
} from "@quorate/receipt-check/internal/questions";
import type { JsonObject, RelayClient } from "@quorate/wire/internal";
import type { Address, Hex } from "viem";
import type { QueryClient } from "../types.ts";
import type { CheckStore } from "./check-store.ts";
import type { TestPersonName } from "./test-people.ts";

/** Parameters of `startCheck`. */
export type StartCheckParameters = {
  /** Such as `{ attribute: "annual income", atLeast: "100000 USD" }`. */
  readonly statement: StatementInput;
  /** The identity document that you checked. Only this person's record can answer. */
  readonly identityDocument: IdentityDocument;
  /** The data provider that you trust. Only the local market has a default. */
  readonly providerUrl?: string | undefined;
  /** The most that the answer may cost: a decimal in the token, or base units. `null` accepts the advertised price. */
  readonly maxPrice: string | bigint | null;
  /** Your page, where the person ends up: HTTPS, or HTTP on localhost. Anyone who has the link can read it. */
  readonly returnUrl?: string | undefined;
  /** Your name, as the person sees it. If it's a domain, `returnUrl` must belong to it. */
  readonly askerName?: string | undefined;
  /** An idempotency key: the same ID returns the same check. Default: a random UUID, which the link doesn't reveal. */
  readonly id?: string | undefined;
  /** Seconds until the deadline, 60 or more. Default and limit: what the data provider allows, usually a day. */
  readonly expiresInS?: number | undefined;
  /** Default: the provider's only dataset. */
  readonly dataset?: Hex | undefined;
  /** The token to pay in. Default: the connection's. */
  readonly token?: Address | undefined;
  /** On the local market and the mock, this test person opens the link and replies at once. */
  readonly answerAs?: TestPersonName | undefined;
};

/** A check that waits for the person. Nothing is paid yet. */
export type StartedCheck = {
  /** For `finishCheck`. */
  readonly id: string;
  /** Send the person here. */
  readonly url: string;
  /** The question in words. */
  readonly statement: string;
  /** Unix seconds. No payment starts after it. */
  readonly deadline: number;
  /** Set if the link doesn't open the data provider's own page, so that another host could read the record. */
  readonly warning?: string | undefined;
};

/** Options of `finishCheck`. */
export type FinishCheckOptions = {
  /** False returns `pending` if the person hasn't replied yet, instead of waiting for them. Default true. */
  readonly wait?: boolean | undefined;
  /** Stops this call. The next one resumes. */
  readonly signal?: AbortSignal | undefined;
};

/** The criteria that a check's receipt meets, for `checkReceipt` and `<quorate-receipt>`. */
export type CheckAccepts = {
  readonly chainId: number;
  readonly market: Address;
  readonly providers: readonly Address[];
  readonly verifiers: KnownVerifiers;
  readonly verificationKeys: Readonly<Record<string, object>>;
  readonly statement: ExpectedStatement;
  readonly person: `${bigint}`;
};

/**
 * A check's result, as plain JSON. Only `yes` and `no` cost the price, and their proof was verified.
 *
 * - `pending`: the person hasn't replied yet.
 * - `declined`: they said that they won't or can't agree.
 * - `expired`: the deadline passed, or you canceled it.
 * - `unanswered`: the data provider refused, or was late and you were refunded.
 */
export type CheckResult = StartedCheck & {
  /** Set if it's `expired` because you canceled it. */
  readonly isCanceled?: true | undefined;
} & (
    | {
        readonly status: "yes" | "no";
        /** A yes without a `keyRisk`: the one thing to act on. */
        readonly isYes: boolean;
        readonly receipt: JsonObject;
        readonly accepts: CheckAccepts;
        /** Set if the proof might be forged, as with test keys. */
        readonly keyRisk?: KeyRisk | undefined;
        /** The same as a sentence, to show with the answer. */
        readonly keyWarning?: string | undefined;
      }
    | {
        readonly status: "pending" | "declined" | "expired" | "unanswered";
        readonly isYes?: undefined;
        readonly receipt?: undefined;
        readonly accepts?: undefined;
        readonly keyRisk?: undefined;
        readonly keyWarning?: undefined;
      }
  );

/** A yes/no question about a person, in two calls. */
export type Checks = {
  /**
   * Returns the link to the data provider's page, where a person signs in and consents. They need no wallet.
   *
   * @throws FatalError `INVALID_OPTIONS`, `PAPERS_INVALID`, `RETURN_ADDRESS_INVALID`, `CHECK_CHANGED`,
   *   `STATEMENT_UNCLEAR`, `PRICE_TOO_HIGH`, `VERIFICATION_KEY_MISSING`, `APP_NOT_FOUND`; RetryableError `NO_COMMON_RELAY`
   */
  startCheck(parameters: StartCheckParameters, options?: Pick<FinishCheckOptions, "signal">): Promise<StartedCheck>;
  /**
   * Waits for the consent, pays, and verifies the proof. Repeat it at any time, also after a restart: it pays once.
   *
   * @throws FatalError `CHECK_UNKNOWN`, `VERIFIER_UNKNOWN` if the market replaced its keys before the payment;
   *   RetryableError if funds are missing, or a server can't be reached.
   */
  finishCheck(id: string, options?: FinishCheckOptions): Promise<CheckResult>;
};

/** A check's last known state, without its proof. It's `pending` until it has ended, even after a consent. */
export type CheckSummary = StartedCheck & Pick<CheckResult, "status" | "isCanceled">;

/** Options of `finishChecks`. */
export type FinishChecksOptions = {
  /** Gets each ended check, at least once. If it throws or the process dies, it gets that result again. */
  readonly onResult: (result: CheckResult) => unknown;
  /** Gets each failure, which is retried. There's no ID if the store failed. Default: a warning. */
  readonly onError?: ((error: unknown, id: string | undefined) => void) | undefined;
  /** False looks at each check once and returns, for a scheduler. Default true: it runs until the signal aborts. */
  readonly wait?: boolean | undefined;
  readonly signal?: AbortSignal | undefined;
};

/** The calls that keep track of an account's checks. */
export type CheckLifecycle = {
  /** Finishes all checks as their replies arrive or their deadlines pass, including those that other processes start. */
  finishChecks(options: FinishChecksOptions): Promise<void>;
  /** Lists the stored checks, earliest deadline first. It asks no server, and pays nothing. */
  listChecks(): Promise<readonly CheckSummary[]>;
  /**
   * Ends an unpaid check as `expired`. One that has already ended without an answer stays as it is.
   *
   * @throws FatalError `CHECK_UNKNOWN`, `CHECK_ALREADY_PAID`
   */
  cancelCheck(id: string, options?: Pick<FinishCheckOptions, "signal">): Promise<CheckSummary>;
  /**
   * Deletes a check with its answer and keys, for good. An open one is canceled first.
   *
   * @throws FatalError `CHECK_UNKNOWN`; `CHECK_ALREADY_PAID` until a paid one is finished.
   */
  eraseCheck(id: string, options?: Pick<FinishCheckOptions, "signal">): Promise<void>;
};

/** How the command line shows a check's progress, and asks before paying. */
export type CheckHooks = {
  /** The data provider is short of something, and is asked again. */
  onBusy?(): void;
  /** The ID details are gone once the check has ended. */
  readonly onLoaded?: (check: StartedCheck, identityDocument: IdentityDocument | undefined) => Promise<void>;
  readonly onEvent?: (event: { readonly type: string }) => void;
  readonly confirm?: (proposal: { readonly quote: Quote }) => Promise<boolean>;
};

/** What checks need beyond a query client. */
export type CheckClient = QueryClient & {
  readonly network: { readonly app?: string | undefined };
  /** The web app that runs this client. A link opens it if neither the data provider nor the network has a page. */
  readonly ownApp?: string | undefined;
  readonly relays: RelayClient;
  readonly checkStore: Pick<CheckStore, "get" | "put">;
  readonly sending: NonNullable<QueryClient["sending"]>;
};

/** A client that can also list and erase checks. */
export type LifecycleClient = CheckClient & { readonly checkStore: CheckStore };
