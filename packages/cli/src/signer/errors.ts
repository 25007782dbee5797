import { classifyBroadcastError } from "@quorate/chain/internal";
import { FatalError, type QuorateError, RetryableError } from "@quorate/core";
import { isDeclinedByUser } from "@quorate/sdk/internal";
import { formatEndpoint, SignerRpcError } from "./rpc.ts";

/** The codes of EIP-1193 and JSON-RPC that a wallet only uses before it signs. Others may come from its node. */
const REFUSALS: readonly number[] = [4_001, 4_100, 4_200, -32_601, -32_602];

/** What to do about Clef's errors, which all have the same code. */
const ADVICE: readonly (readonly [RegExp, string])[] = [
  [/^validation failed/i, "Clef refuses calls that it can't decode, unless you start it with --advanced."],
  [/timed out/i, "Clef waits only 30 seconds over HTTP. Reject its prompt, and connect by its IPC socket instead."],
];

const isOutOfGas = (cause: SignerRpcError): boolean => classifyBroadcastError(cause) === "insufficient-funds";

/** Whether a wallet's error proves that it sent nothing. Frame gives a hardware wallet's refusal no code. */
export function isRefusal(cause: unknown): boolean {
  return (
    cause instanceof SignerRpcError && (REFUSALS.includes(cause.code) || isDeclinedByUser(cause) || isOutOfGas(cause))
  );
}

/** Explains a failed request that can't have sent a transaction. */
export function toSignerError(endpoint: string, cause: unknown): QuorateError {
  const signer = `The signer at ${formatEndpoint(endpoint)}`;
  const reason = (cause as Error).message.replace(/\.$/, "");
  if (!(cause instanceof SignerRpcError)) {
    return new RetryableError(
      "SIGNER_UNREACHABLE",
      `${signer} didn't answer (${reason}). Nothing was sent. Check that it's running, and try again.`,
      { cause },
    );
  }
  if (/chainid \d+ does not match/i.test(reason)) {
    return new FatalError(
      "WRONG_CHAIN",
      `${signer} is set up for another chain (${reason}). Nothing was sent. Start Clef with this network's --chainid.`,
    );
  }
  if (isOutOfGas(cause)) {
    return new RetryableError(
      "INSUFFICIENT_GAS_FUNDS",
      "This account can't pay for gas. Nothing was sent. Add some of the chain's own currency and try again.",
    );
  }
  const isDeclined = isDeclinedByUser(cause);
  const advice = ADVICE.find(([pattern]) => pattern.test(reason))?.[1] ?? "Check the signer, and try again.";
  return new FatalError(
    "WALLET_REFUSED",
    `${signer} refused (${reason}). Nothing was sent. ${isDeclined ? "Try again, and approve the request." : advice}`,
  );
}

/** The error for an answer that isn't what was asked for, and that is therefore discarded. */
export function signerMismatch(endpoint: string, what: string): FatalError {
  return new FatalError(
    "SIGNER_MISMATCH",
    `The signer at ${formatEndpoint(endpoint)} ${what}. Nothing was sent. Check its account, and approve requests ` +
      "without editing them. If you did, stop using this signer.",
  );
}
