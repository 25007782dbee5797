import {
  type Address,
  checkRequest,
  defaultWindowLimits,
  Flag,
  type Request,
  shareOf,
  type WindowLimits,
  ZERO_ADDRESS,
} from "@quorate/core";
import { bytesToBigInt, type Hex } from "viem";
import { JOB_DEFAULTS, type JobOptions, resolveJobOptions } from "../jobs/options.ts";
import type { PreparedPackage } from "./make-package.ts";

/**
 * The terms of a job.
 *
 * @deprecated Use `JobOptions` from `@quorate/sdk/jobs`.
 */
export type JobWishes = JobOptions;

/** Parameters of {@link buildRequest}. */
export type BuildRequestParameters = {
  readonly wishes: JobOptions;
  /** Account that pays and opens. */
  readonly requester: Address;
  readonly prepared: Pick<PreparedPackage, "encrypted" | "contentHash" | "requirementsHash">;
  /** Public half of a key pair made for this job. */
  readonly encryptionKey: Hex;
  /** Time of the chain, unix s. */
  readonly now: number;
  /** Default: 32 random bytes. */
  readonly nonce?: bigint;
  /** Windows that the market accepts. Default: those of a real chain. */
  readonly windowLimits?: WindowLimits;
};

/**
 * Fills in what a requester left to the defaults.
 *
 * @param wishes What the requester decided.
 */
export function completeWishes(
  wishes: JobOptions,
): Omit<
  Request,
  "requester" | "packageHash" | "contentHash" | "requirementsHash" | "encryptionKey" | "expiry" | "nonce"
> {
  const options = resolveJobOptions(wishes);
  return {
    token: options.token,
    priceCeiling: options.priceCeiling,
    bond: options.bond,
    carrierFee: options.carrierFee,
    seats: options.seats,
    quorum: options.quorum,
    spares: options.spares,
    shadows: options.shadows,
    calloutBps: options.calloutBps,
    standbyBps: options.standbyBps,
    commitWindow: options.commitWindow,
    revealWindow: options.revealWindow,
    // The single steps use set votes only when they're asked to.
    flags: (options.acceptProbation ? Flag.AcceptProbation : 0) + (wishes.setVotes === true ? Flag.SetVotes : 0),
    callback: options.callback ?? ZERO_ADDRESS,
    callbackGas: options.callbackGas,
  };
}

/**
 * Fills in the request for a package and checks it by the rules of `open`.
 *
 * @param parameters Wishes, package, keys, time.
 * @returns The request; its EIP-712 digest is the job id.
 * @throws FatalError `INVALID_REQUEST_…` naming the field.
 */
export function buildRequest(parameters: BuildRequestParameters): Request {
  const { wishes, prepared } = parameters;
  const request: Request = {
    ...completeWishes(wishes),
    requester: parameters.requester,
    packageHash: prepared.encrypted.root,
    contentHash: prepared.contentHash,
    requirementsHash: prepared.requirementsHash,
    encryptionKey: parameters.encryptionKey,
    expiry: parameters.now + (wishes.offerWindow ?? JOB_DEFAULTS.offerWindow),
    nonce: parameters.nonce ?? bytesToBigInt(crypto.getRandomValues(new Uint8Array(32))),
  };
  checkRequest(request, parameters.windowLimits ?? defaultWindowLimits);
  return request;
}

/**
 * The most that a request can ever escrow: every place at the price ceiling, all spares and shadows opened.
 *
 * @param request The request.
 * @returns Base units.
 */
export function escrowBoundOf(
  request: Pick<Request, "priceCeiling" | "seats" | "spares" | "shadows" | "standbyBps" | "carrierFee">,
): bigint {
  const { priceCeiling, seats, spares, shadows, standbyBps, carrierFee } = request;
  return BigInt(seats + shadows) * priceCeiling + BigInt(spares) * shareOf(priceCeiling, standbyBps) + carrierFee;
}
