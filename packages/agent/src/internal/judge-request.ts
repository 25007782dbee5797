import {
  type Address,
  escrowOf,
  Flag,
  judgeByTerms,
  longestLock,
  MAX_PLACES,
  type Request,
  type Requirements,
  Role,
  type Terms,
  ZERO_ADDRESS,
} from "@quorate/core";
import { formatEther } from "viem";
import { listKnownProviders, type Reason } from "./judge-panel.ts";
import type { Policy } from "./policy.ts";

/** What the chain and the sandbox say at the moment a request is judged. */
export type RequestFacts = {
  /** Timestamp of the newest block, unix s. */
  readonly now: number;
  /** Account that would hold the bond. */
  readonly provider: Address;
  /** Free balance of the provider in the request's token, base units. */
  readonly free: bigint;
  /**
   * Bonds of the live offers that count, in the same token, base units: those to this requester and to requesters that
   * the policy names.
   */
  readonly promised: bigint;
  /** Number of live offers that count, in all tokens. */
  readonly liveOffers: number;
  /** Number of all live offers, also to strangers; `liveOffers` when absent. */
  readonly allOffers?: number;
  /**
   * Those of them that the same requester has: their number, and their bonds in the same token, base units; none when
   * absent.
   */
  readonly toRequester?: { readonly count: number; readonly promised: bigint };
  /** Whether the chain has seen this job open: nobody can open it again. It hasn't when absent. */
  readonly wasOpened?: boolean;
  /** What the requester could escrow: free balance in the market plus token balance, base units. */
  readonly requesterFunds: bigint;
  /** Whether the provider is on probation. */
  readonly onProbation: boolean;
  /** Native balance of the account that sends transactions, wei. */
  readonly gasBalance: bigint;
  /** Present price of gas, wei. */
  readonly gasPrice: bigint;
  /** Jobs that are open with a place of this provider: each still needs its gas. */
  readonly openJobs: number;
  /** Gas that the callbacks of these jobs and of live offers get together. */
  readonly callbackGas: number;
  /** Authorization of the signing key, or undefined when the provider signs itself. */
  readonly authorization?: { readonly maxBond: bigint; readonly minCommitWindow: number; readonly validUntil: number };
  /** Whether the sandbox runs this engine, version and limits. */
  readonly engineSupported: boolean;
  /** Encrypted size in bytes, when a relay already has the root block. */
  readonly packageBytes?: number;
};

/**
 * Result of judging a request. `reasons` holds what speaks against it, or, if it takes it, one line with the figures.
 */
export type RequestJudgement =
  | {
      readonly takes: true;
      readonly price: bigint;
      readonly roles: number;
      /** Unix s. */
      readonly expiry: number;
      readonly reasons: readonly Reason[];
    }
  | { readonly takes: false; readonly reasons: readonly Reason[] };

/** Offers out at once, whoever asks: relays keep so many messages of one sender, and each costs memory. */
const MAX_OFFERS = 512;

const roleBits = { seat: Role.Seat, spare: Role.Spare, shadow: Role.Shadow } as const;

/**
 * The most that `open` can escrow for a request: every place at the price ceiling.
 *
 * @returns Base units.
 */
export function escrowBound(request: Request): bigint {
  const count = Math.min(MAX_PLACES, request.seats + request.spares + request.shadows);
  const places = Array.from({ length: count }, () => ({ provider: ZERO_ADDRESS, price: request.priceCeiling }));
  return escrowOf({ ...request, places } satisfies Terms & Request);
}

/**
 * What the account that sends transactions must hold.
 *
 * @param policy Gas of a job, and the reserve.
 * @param jobs Jobs that are open or may be opened.
 * @param callbackGas Gas of their callbacks together: whoever settles pays for the callback, and each job may be the
 *   one.
 * @param gasPrice Wei.
 * @returns Wei.
 */
export function getRequiredGasBalance({ gas }: Policy, jobs: number, callbackGas: number, gasPrice: bigint): bigint {
  return gas.reserveWei + (BigInt(jobs) * BigInt(gas.perJob) + upTo(BigInt(callbackGas) * 64n, 63n)) * gasPrice;
}

/**
 * Decides whether an agent offers for a request, at what price, for which roles and until when.
 *
 * The request has been checked before: its static rules hold, its job id is its digest and its requirements document
 * hashes to `requirementsHash`.
 *
 * @param policy Policy of the provider.
 * @param request Request to judge.
 * @param requirements Its requirements document.
 * @param facts What the chain and the sandbox say.
 * @param format Writes an amount of the request's token; in base units unless told.
 * @returns The offer's terms, or every reason against.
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
  const requester = request.requester.toLowerCase() as Address;
  const provider = facts.provider.toLowerCase();

  if (requester === provider) against("OWN_REQUEST", "a provider can't take its own job");
  if (policy.requesters.deny.includes(requester)) against("REQUESTER_DENIED", `requester ${requester} is denied`);
  else if (policy.requesters.mode === "allow" && !policy.requesters.allow.includes(requester))
    against("REQUESTER_NOT_ALLOWED", `requester ${requester} is not on the allow list`);

  const known = listKnownProviders(policy, facts.provider).size;
  if (policy.panel.unknown === "no-veto" && known < request.quorum - 1)
    against(
      "PANEL_VETO",
      `the policy knows ${known} other providers and would decline every panel, because this job needs ${request.quorum - 1} of them`,
    );
  const { packageBytes } = facts;
  const terms = facts.engineSupported ? policy : { ...policy, engines: [] };
  const { price = 0n, objections } = judgeByTerms(terms, { ...request, requirements, packageBytes }, format);
  reasons.push(...objections.map(({ code, message }) => ({ code, message })));

  if (facts.wasOpened)
    against("JOB_ALREADY_OPENED", "the job was opened before, and its request can't be opened again");
  const { toRequester = { count: 0, promised: 0n } } = facts;
  const isKnownRequester = policy.requesters.allow.includes(requester);
  // Requests cost nothing. Whoever opens none of them must not hold the whole balance, and many such leave room for who
  // is new.
  const allOffers = facts.allOffers ?? facts.liveOffers;
  const holdsTooMuch =
    2 * toRequester.count >= policy.maxLiveOffers ||
    2n * (toRequester.promised + request.bond) > facts.free ||
    2 * allOffers >= MAX_OFFERS;
  if (toRequester.count > 0 && !isKnownRequester && holdsTooMuch)
    against(
      "UNOPENED_OFFERS",
      `${toRequester.count} offers to this requester are live with bonds of ${format(toRequester.promised)}, and one requester gets at most half of the offers and of the available balance`,
    );
  if (facts.promised + request.bond > facts.free)
    against(
      "BOND_NOT_COVERED",
      `the available balance is ${format(facts.free)}, live offers already promise ${format(facts.promised)}, and this bond is ${format(request.bond)}`,
    );
  if (facts.liveOffers >= policy.maxLiveOffers)
    against("TOO_MANY_OFFERS", `${facts.liveOffers} offers are live, and the limit is ${policy.maxLiveOffers}`);
  else if (allOffers >= MAX_OFFERS && !isKnownRequester)
    against("TOO_MANY_OFFERS", `${allOffers} offers are live, and the limit is ${MAX_OFFERS}`);
  const bound = escrowBound(request);
  if (facts.requesterFunds < bound)
    against(
      "REQUESTER_UNFUNDED",
      `the requester has ${format(facts.requesterFunds)}, but the job may cost ${format(bound)}`,
    );

  const gasJobs = facts.openJobs + facts.liveOffers + 1;
  const gasNeeded = getRequiredGasBalance(policy, gasJobs, facts.callbackGas + request.callbackGas, facts.gasPrice);
  if (facts.gasBalance < gasNeeded)
    against(
      "GAS_RESERVE",
      `the account that pays for gas holds ${formatEther(facts.gasBalance)}, and the jobs need ${formatEther(gasNeeded)}`,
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
  // The agent must still be able to commit and open at the end of the job that this offer may start.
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
