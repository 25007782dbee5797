import { type Hex, isAddress } from "viem";
import { type MarketDomain, requestTypes } from "../crypto/typed-data.ts";
import { typedDigest } from "../crypto/typed-digest.ts";
import { FatalError } from "../errors.ts";
import { isAmount } from "../parsing/amounts.ts";
import { Flag, MAX_CALLBACK_GAS, MAX_PLACES, type Request, ZERO_ADDRESS, ZERO_HASH } from "./job.ts";

/** The window lengths that a market accepts, in seconds, as set in its constructor. */
export type WindowLimits = {
  readonly minWindow: number;
  readonly maxWindow: number;
};

/** Windows of a market on a real chain: 5 minutes to 7 days. */
export const defaultWindowLimits: WindowLimits = { minWindow: 300, maxWindow: 604_800 };

/** Maximum no-result fee in basis points: half the price. */
export const MAX_CALLOUT_BPS = 5_000;

/** Maximum standby fee in basis points: the full price. */
export const MAX_STANDBY_BPS = 10_000;

/** Default fee for an unused spare, in basis points of its price. */
export const DEFAULT_STANDBY_BPS = 500;

/** Returns the default settlement fee: 5% of the maximum price, in base units. */
export function defaultCarrierFee(priceCeiling: bigint): bigint {
  return priceCeiling / 20n;
}

/** All flags that exist. */
const KNOWN_FLAGS: number = Flag.AcceptProbation | Flag.SetVotes;

/** Computes a request's job ID, which is its EIP-712 digest. */
export function jobIdOf(request: Request, domain: MarketDomain): Hex {
  return typedDigest("Request", requestTypes.Request, request, domain);
}

/** Returns the minimum quorum for a number of seats: a strict majority. */
export function getMinQuorum(seats: number): number {
  return Math.floor(seats / 2) + 1;
}

function refuse(code: string, message: string, details: Record<string, string | number>): never {
  throw new FatalError(`INVALID_REQUEST_${code}`, message, { docsPath: "protocol/lifecycle.md#actions", details });
}

function isUnsigned(value: number, bits: number): boolean {
  return Number.isSafeInteger(value) && value >= 0 && value < 2 ** bits;
}

/**
 * Rejects a request that `open` would reject regardless of offers and time.
 *
 * @throws FatalError `INVALID_REQUEST_*`, naming the first invalid field.
 */
export function checkRequest(request: Request, limits: WindowLimits = defaultWindowLimits): void {
  checkParties(request);
  checkHashes(request);
  checkPanel(request);
  checkMoney(request);
  checkTimes(request, limits);
  checkExtras(request);
}

function checkParties({ requester, token }: Request): void {
  if (!isAddress(requester, { strict: false }) || requester === ZERO_ADDRESS) {
    refuse("REQUESTER", "The requester isn't an account. Use the account that pays.", { requester });
  }
  if (!isAddress(token, { strict: false }) || token === ZERO_ADDRESS) {
    refuse("TOKEN", "The token isn't a contract address. Use the address of the ERC-20 token.", { token });
  }
}

function checkHashes(request: Request): void {
  for (const field of ["packageHash", "contentHash", "requirementsHash"] as const) {
    if (!/^0x[0-9a-f]{64}$/i.test(request[field])) {
      refuse("HASH", `${field} is not 32 bytes of hex.`, { field });
    }
  }
  if (!/^0x[0-9a-f]{64}$/i.test(request.encryptionKey) || request.encryptionKey === ZERO_HASH) {
    refuse("ENCRYPTION_KEY", "The encryption key is not a non-zero X25519 key of 32 bytes. Generate one.", {
      encryptionKey: request.encryptionKey,
    });
  }
}

function checkPanel({ seats, quorum, spares, shadows }: Request): void {
  const counts = { seats, quorum, spares, shadows };
  for (const [field, value] of Object.entries(counts)) {
    if (!isUnsigned(value, 8)) refuse("PANEL", `${field} is ${value}, not a count up to 255.`, counts);
  }
  if (quorum < 2 || quorum > seats || 2 * quorum <= seats) {
    refuse(
      "QUORUM",
      `A quorum of ${quorum} of ${seats} seats can't decide. Use at least 2, more than half, and at most all.`,
      counts,
    );
  }
  if (seats + spares + shadows > MAX_PLACES) {
    refuse("PLACES", `The job has ${seats + spares + shadows} places, but the maximum is ${MAX_PLACES}.`, counts);
  }
}

function checkMoney({ priceCeiling, bond, carrierFee, calloutBps, standbyBps }: Request): void {
  for (const [field, amount] of Object.entries({ priceCeiling, bond, carrierFee })) {
    if (!isAmount(amount)) refuse("AMOUNT", `${field} does not fit the ledger's uint96.`, { field });
  }
  if (!isUnsigned(calloutBps, 16) || calloutBps > MAX_CALLOUT_BPS) {
    refuse("CALLOUT", `calloutBps is ${calloutBps}, but the maximum is ${MAX_CALLOUT_BPS}.`, { calloutBps });
  }
  if (!isUnsigned(standbyBps, 16) || standbyBps > MAX_STANDBY_BPS) {
    refuse("STANDBY", `standbyBps is ${standbyBps}, but the maximum is ${MAX_STANDBY_BPS}.`, { standbyBps });
  }
}

function checkTimes({ commitWindow, revealWindow, expiry }: Request, { minWindow, maxWindow }: WindowLimits): void {
  for (const [field, seconds] of Object.entries({ commitWindow, revealWindow })) {
    if (!isUnsigned(seconds, 32) || seconds < minWindow || seconds > maxWindow) {
      refuse("WINDOW", `${field} is ${seconds} s, but this market allows ${minWindow} to ${maxWindow} s.`, {
        field,
        seconds,
        minWindow,
        maxWindow,
      });
    }
  }
  if (!isUnsigned(expiry, 40)) refuse("EXPIRY", `expiry ${expiry} isn't a Unix time in seconds.`, { expiry });
}

function checkExtras({ flags, callback, callbackGas, nonce }: Request): void {
  if (!isUnsigned(flags, 32) || (flags & ~KNOWN_FLAGS) !== 0) {
    refuse("FLAGS", `flags ${flags} has unknown bits set.`, { flags });
  }
  const maxGas = callback === ZERO_ADDRESS ? 0 : MAX_CALLBACK_GAS;
  if (!isUnsigned(callbackGas, 32) || callbackGas > maxGas) {
    refuse("CALLBACK", `callbackGas is ${callbackGas}, but the maximum for this callback is ${maxGas}.`, {
      callback,
      callbackGas,
    });
  }
  if (nonce < 0n || nonce >= 1n << 256n) refuse("NONCE", "nonce does not fit 256 bits.", {});
}
