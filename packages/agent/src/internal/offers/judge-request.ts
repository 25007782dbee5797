import {
  type Address,
  escrowOf,
  evaluateProviderTerms,
  Flag,
  longestLock,
  MAX_PLACES,
  priceJobGas,
  type Request,
  type Requirements,
  Role,
  shareOf,
  type Terms,
  ZERO_ADDRESS,
} from "@quorate/core/internal";
import { formatEther } from "viem";
import { isKnownRequester } from "../capacity/requesters.ts";
import { applyGasPrice } from "../config/gas-pricing.ts";
import type { Policy } from "../config/policy.ts";
import { listKnownProviders, type Reason } from "../planning/judge-panel.ts";
import { type GasLosses, judgeGasLosses } from "./gas-losses.ts";

/** The state of the chain and the sandbox when a request is evaluated. */
export type RequestFacts = {
  /** The newest block's timestamp, in Unix seconds. */
  readonly now: number;
  /** For an order's job, its consumer. It counts as the requester. */
  readonly consumer?: Address | undefined;
  /** Account that would hold the bond. */
  readonly provider: Address;
  /** The provider's available balance in the request's token, in base units. */
  readonly free: bigint;
  /** Bonds promised in that token by live offers to this requester and to allowlisted ones, in base units. */
  readonly promised: bigint;
  /** The number of those offers, across all tokens. */
  readonly liveOffers: number;
  /** The number of all live offers, including those to unknown requesters. Defaults to `liveOffers`. */
  readonly allOffers?: number;
  /** The live offers to this requester: their count and their bonds in that token, in base units. None if omitted. */
  readonly toRequester?: { readonly count: number; readonly promised: bigint };
  /** Whether this job was already opened, and so can't be opened again. False if omitted. */
  readonly wasOpened?: boolean;
  /** What the requester could escrow: their market balance plus their token balance, in base units. */
  readonly requesterFunds: bigint;
  /** Whether the provider is on probation. */
  readonly onProbation: boolean;
  /** Native balance of the sending account, in wei. */
  readonly gasBalance: bigint;
  /** Current gas price in wei. */
  readonly gasPrice: bigint;
  /** A rollup's L1 data fee, in wei per unit of gas. Zero if omitted. */
  readonly dataFeePerGas?: bigint | undefined;
  /** The last day's unpaid gas by requester. None if omitted. */
  readonly gasLosses?: GasLosses | undefined;
  /** The accounts that the market's founders admitted. */
  readonly members?: readonly Address[] | undefined;
  /** Open jobs that include this provider. Each still needs gas. */
  readonly openJobs: number;
  /** Total callback gas of those jobs and of live offers. */
  readonly callbackGas: number;
  /** The signing key's authorization, or undefined if it's the provider's own key. */
  readonly authorization?:
    | { readonly maxBond: bigint; readonly minCommitWindow: number; readonly validUntil: number }
    | undefined;
  /** Whether the sandbox runs this engine, version and limits. */
  readonly engineSupported: boolean;
  /** Encrypted size in bytes, when a relay already has the root block. */
  readonly packageBytes?: number | undefined;
};

/** The decision on a request. `reasons` lists the objections, or has one line with the figures if it's accepted. */
export type RequestJudgement =
  | {
      readonly takes: true;
      readonly price: bigint;
      readonly roles: number;
      /** In Unix seconds. */
      readonly expiry: number;
      readonly reasons: readonly Reason[];
    }
  | { readonly takes: false; readonly reasons: readonly Reason[] };

/** Why a provider that is leaving refuses every request. */
export const LEAVING: Reason = {
  code: "PROVIDER_LEAVING",
  message: "the provider is leaving the market. To stay, run quorate provider setup",
};

/** Beyond this many, only known requesters get offers. Relays limit the messages per sender, and each offer uses memory. */
const MAX_OFFERS = 512;

const roleBits = { seat: Role.Seat, spare: Role.Spare, shadow: Role.Shadow } as const;

/** The most that `open` can escrow for a request, in base units: every place at the maximum price. */
export function escrowBound(request: Request): bigint {
  const count = Math.min(MAX_PLACES, request.seats + request.spares + request.shadows);
  const places = Array.from({ length: count }, () => ({ provider: ZERO_ADDRESS, price: request.priceCeiling }));
  return escrowOf({ ...request, places } satisfies Terms & Request);
}

/**
 * The balance that the sending account needs, in wei.
 *
 * @param jobs Jobs that are open or may be opened.
 * @param callbackGas Their total callback gas. Whoever settles pays for the callback, and that may be us every time.
 * @param gasPrice In wei, with a rollup's data fee.
 */
export function getRequiredGasBalance({ gas }: Policy, jobs: number, callbackGas: number, gasPrice: bigint): bigint {
  return gas.reserveWei + (BigInt(jobs) * BigInt(gas.perJob) + upTo(BigInt(callbackGas) * 64n, 63n)) * gasPrice;
}

/**
 * Decides whether to offer for a request, and with what price, roles and expiry.
 *
 * The request must already be validated: its static rules hold, its job ID is its digest, and its requirements document
 * hashes to `requirementsHash`.
 *
 * @param format Formats an amount of the request's token. Base units by default.
 * @returns The offer's terms, or every reason to reject the request.
 */
export function judgeRequest(
  policy: Policy,
  request: Request,
  requirements: Requirements,
  facts: RequestFacts,
  format: (amount: bigint) => string = String,
): RequestJudgement {
  const reasons: Reason[] = [];
  const against = (code: string, message: string): void => {
    reasons.push({ code, message });
  };
  const requester = (facts.consumer ?? request.requester).toLowerCase() as Address;
  const provider = facts.provider.toLowerCase();

  if (requester === provider) against("OWN_REQUEST", "a provider can't take its own job");
  if (policy.requesters.deny.includes(requester)) against("REQUESTER_DENIED", `requester ${requester} is denied`);
  else if (policy.requesters.mode === "allow" && !policy.requesters.allow.includes(requester))
    against("REQUESTER_NOT_ALLOWED", `requester ${requester} is not on the allow list`);

  const known = listKnownProviders(policy, facts.provider).size;
  if (policy.panel.unknown === "no-veto" && known < request.quorum - 1)
    against(
      "PANEL_VETO",
      `the policy knows ${known} other providers and would decline every panel, because this job needs ` +
        `${request.quorum - 1} of them`,
    );
  const { packageBytes } = facts;
  const gasPrice = facts.gasPrice + (facts.dataFeePerGas ?? 0n);
  const tokens = applyGasPrice(policy, gasPrice);
  const terms = { ...policy, tokens, engines: facts.engineSupported ? policy.engines : [] };
  const isOrdered = facts.consumer !== undefined;
  const asked = { ...request, requirements, packageBytes, skipsFeeCheck: isOrdered };
  const { price = 0n, objections } = evaluateProviderTerms(terms, asked, format);
  reasons.push(...objections.map(({ code, message }) => ({ code, message })));

  const { perMegagas = 0n } = tokens[request.token.toLowerCase() as Address]?.gas ?? {};
  const isCovered = shareOf(price, request.calloutBps) >= priceJobGas(perMegagas, request).charge;
  // An order's consumer can't choose the fees.
  const loss =
    facts.gasLosses && judgeGasLosses(policy, facts.gasLosses, requester, isCovered || isOrdered, facts.members);
  if (loss !== undefined) reasons.push(loss);

  if (facts.wasOpened)
    against("JOB_ALREADY_OPENED", "the job was opened before, and its request can't be opened again");
  const { toRequester = { count: 0, promised: 0n } } = facts;
  const isAllowed = policy.requesters.allow.includes(requester);
  // Requests are free. Requesters who never open theirs must not tie up the whole balance or crowd out newcomers.
  const isKnown = isKnownRequester({ policy, members: facts.members }, requester);
  const allOffers = isKnown ? 0 : (facts.allOffers ?? facts.liveOffers);
  const holdsTooMuch =
    2 * toRequester.count >= policy.maxLiveOffers ||
    2n * (toRequester.promised + request.bond) > facts.free ||
    2 * allOffers >= MAX_OFFERS;
  if (toRequester.count > 0 && !isAllowed && holdsTooMuch)
    against(
      "UNOPENED_OFFERS",
      `${toRequester.count} offers to this requester are live with bonds of ${format(toRequester.promised)}, ` +
        "and one requester gets at most half of the offers and of the available balance",
    );
  if (facts.promised + request.bond > facts.free)
    against(
      "BOND_NOT_COVERED",
      `the available balance is ${format(facts.free)}, live offers already promise ${format(facts.promised)}, ` +
        `and this bond is ${format(request.bond)}`,
    );
  if (facts.liveOffers >= policy.maxLiveOffers)
    against("TOO_MANY_OFFERS", `${facts.liveOffers} offers are live, and the limit is ${policy.maxLiveOffers}`);
  else if (allOffers >= MAX_OFFERS)
    against("TOO_MANY_OFFERS", `${allOffers} offers are live, and the limit is ${MAX_OFFERS}`);
  const bound = escrowBound(request);
  if (facts.requesterFunds < bound)
    against(
      "REQUESTER_UNFUNDED",
      `the requester has ${format(facts.requesterFunds)}, but the job may cost ${format(bound)}`,
    );

  const gasJobs = facts.openJobs + facts.liveOffers + 1;
  const gasNeeded = getRequiredGasBalance(policy, gasJobs, facts.callbackGas + request.callbackGas, gasPrice);
  if (facts.gasBalance < gasNeeded)
    against(
      "GAS_RESERVE",
      `the account that pays for gas holds ${formatEther(facts.gasBalance)}, and the jobs need ` +
        `${formatEther(gasNeeded)}`,
    );

  const expiry = Math.min(request.expiry, facts.now + policy.offer.lifetimeSeconds);
  if (request.expiry <= facts.now) against("REQUEST_EXPIRED", `the request expired at ${formatTime(request.expiry)}`);
  if (facts.authorization !== undefined)
    judgeAuthorization(request, expiry, facts, facts.authorization, against, format);

  const roles = pickRoles(policy, request, facts.onProbation);
  if (roles === 0)
    against("NO_ROLE", facts.onProbation ? "on probation, and the request has no shadow places" : "no role is left");

  if (reasons.length > 0) return { takes: false, reasons };
  return {
    takes: true,
    price,
    roles,
    expiry,
    reasons: [
      {
        code: "TAKES",
        message: `price ${format(price)}, bond ${format(request.bond)}, offer valid until ${formatTime(expiry)}`,
      },
    ],
  };
}

/** Adds objections to a decision. */
export function addObjections(judgement: RequestJudgement, reasons: readonly Reason[]): RequestJudgement {
  if (reasons.length === 0) return judgement;
  return { takes: false, reasons: judgement.takes ? reasons : [...judgement.reasons, ...reasons] };
}

type AddReason = (code: string, message: string) => void;

function judgeAuthorization(
  request: Request,
  expiry: number,
  facts: RequestFacts,
  authorization: NonNullable<RequestFacts["authorization"]>,
  against: AddReason,
  format: (amount: bigint) => string,
): void {
  const { maxBond, minCommitWindow, validUntil } = authorization;

  // The agent must still be able to commit and reveal at the end of the job.
  const needed = expiry + longestLock(request);
  if (validUntil <= facts.now)
    against("AGENT_NOT_AUTHORIZED", "the provider has not authorized this key for the token");
  else if (validUntil < needed)
    against(
      "AGENT_EXPIRES",
      `the authorization ends at ${formatTime(validUntil)}, the job may last until ${formatTime(needed)}`,
    );

  if (request.bond > maxBond)
    against("BOND_BEYOND_AGENT", `bond is ${format(request.bond)}, the agent's limit is ${format(maxBond)}`);
  if (request.commitWindow < minCommitWindow)
    against(
      "WINDOW_BEYOND_AGENT",
      `commit window is ${request.commitWindow} s, the agent's authorization asks for at least ${minCommitWindow} s`,
    );
}

function pickRoles(policy: Policy, request: Request, onProbation: boolean): number {
  const accepted = policy.offer.roles.reduce((bits, role) => bits | roleBits[role], 0);
  let asked: number = Role.Seat;
  if (request.spares > 0) asked |= Role.Spare;
  if (request.shadows > 0) asked |= Role.Shadow;
  if (onProbation && (request.flags & Flag.AcceptProbation) === 0) asked &= Role.Shadow;
  return accepted & asked;
}

function formatTime(seconds: number): string {
  return new Date(seconds * 1_000).toISOString();
}

function upTo(dividend: bigint, divisor: bigint): bigint {
  return (dividend + divisor - 1n) / divisor;
}
