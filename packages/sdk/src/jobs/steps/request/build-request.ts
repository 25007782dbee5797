import {
  type Address,
  checkRequest,
  defaultWindowLimits,
  Flag,
  type Request,
  shareOf,
  type WindowLimits,
  ZERO_ADDRESS,
} from "@quorate/core/internal";
import { bytesToBigInt, type Hex } from "viem";
import type { PreparedPackage } from "../../../programs/make-package.ts";
import { JOB_DEFAULTS, type JobOptions, resolveJobOptions } from "./job-options.ts";

/** Parameters of {@link buildRequest}. */
export type BuildRequestParameters = {
  readonly wishes: JobOptions;
  /** The account that opens and pays for the job. */
  readonly requester: Address;
  readonly prepared: Pick<PreparedPackage, "encrypted" | "contentHash" | "requirementsHash">;
  /** The public key of a key pair that was generated for this job. */
  readonly encryptionKey: Hex;
  /** Chain time in Unix seconds. */
  readonly now: number;
  /** Default: 32 random bytes. */
  readonly nonce?: bigint;
  /** The windows that the market accepts. Default: the limits for public chains. */
  readonly windowLimits?: WindowLimits;
};

/** Fills in the defaults that {@link buildRequest} uses. */
export function completeJobOptions(
  given: JobOptions,
): Omit<
  Request,
  "requester" | "packageHash" | "contentHash" | "requirementsHash" | "encryptionKey" | "expiry" | "nonce"
> {
  const options = resolveJobOptions(given);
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
    // The low-level API only uses set votes when asked to.
    flags: (options.acceptProbation ? Flag.AcceptProbation : 0) + (given.setVotes === true ? Flag.SetVotes : 0),
    callback: options.callback ?? ZERO_ADDRESS,
    callbackGas: options.callbackGas,
  };
}

/**
 * Builds the job request for a package, and validates it by the rules of `open`. Its EIP-712 digest is the job ID.
 *
 * @throws FatalError `INVALID_REQUEST_…` naming the field.
 */
export function buildRequest(parameters: BuildRequestParameters): Request {
  const { wishes: options, prepared } = parameters;
  const request: Request = {
    ...completeJobOptions(options),
    requester: parameters.requester,
    packageHash: prepared.encrypted.root,
    contentHash: prepared.contentHash,
    requirementsHash: prepared.requirementsHash,
    encryptionKey: parameters.encryptionKey,
    expiry: parameters.now + (options.offerWindow ?? JOB_DEFAULTS.offerWindow),
    nonce: parameters.nonce ?? bytesToBigInt(crypto.getRandomValues(new Uint8Array(32))),
  };
  checkRequest(request, parameters.windowLimits ?? defaultWindowLimits);
  return request;
}

/** The most that a request can put in escrow, in base units: all seats, spares and shadows at the maximum price. */
export function getMaxEscrow(
  request: Pick<Request, "priceCeiling" | "seats" | "spares" | "shadows" | "standbyBps" | "carrierFee">,
): bigint {
  const { priceCeiling, seats, spares, shadows, standbyBps, carrierFee } = request;
  return BigInt(seats + shadows) * priceCeiling + BigInt(spares) * shareOf(priceCeiling, standbyBps) + carrierFee;
}
