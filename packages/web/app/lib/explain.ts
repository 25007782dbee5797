import { isQuorateError } from "@quorate/core";
import { isDeclinedByUser } from "@quorate/sdk/internal";
import { BaseError } from "viem";

/** An error as people read it. */
export type Explained = {
  /** Stable code, where there is one. */
  readonly code: string;
  /** What happened, why, what to do. */
  readonly message: string;
  /** A person said no in the wallet: nothing happened, and nothing is wrong. */
  readonly isRejection: boolean;
};

/** Puts anything that was thrown into words. */
export function explain(error: unknown): Explained {
  // An RPC endpoint may use a wallet's words.
  if (isDeclinedByUser(error) && !isQuorateError(error, "NODE_REFUSED")) {
    return {
      code: "REJECTED",
      message: "You declined in the wallet. Nothing was signed or sent. Try again when you're ready.",
      isRejection: true,
    };
  }
  if (isQuorateError(error)) return { code: error.code, message: error.message, isRejection: false };
  if (error instanceof BaseError) {
    // For an endpoint's refusal, viem's summary only names the error's code.
    const isRefusal = error.walk((cause) => Object(cause).name === "RpcRequestError") !== null;
    const words = isRefusal && error.details ? ` (${String(error.details).slice(0, 300)})` : "";
    return { code: error.name, message: error.shortMessage + words, isRejection: false };
  }
  const message = error instanceof Error ? error.message : String(error);
  return { code: "UNEXPECTED", message, isRejection: false };
}
