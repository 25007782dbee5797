import type { ServerHealth } from "@quorate/core/internal";
import type { RpcLimitError } from "../sources/limit-errors.ts";

/** A JSON-RPC call. */
export type RpcCall = { readonly method: string; readonly params?: unknown };

/** Whether to wait out a rate limit that will have lasted this long. */
export type MayWait = (lockoutMs: number) => boolean;

/** An RPC endpoint. */
export type Endpoint = {
  /** For logs and errors, so without the API key that a URL may hold. */
  readonly name: string;
  readonly health: ServerHealth;
  /** Resolves with a well-formed result. It makes one attempt, unless it may wait out a rate limit. */
  send(call: RpcCall, signal: AbortSignal, mayWait?: MayWait): Promise<unknown>;
  /** The limit that an error reports. Absent without a rate limiter. */
  findLimit?(error: unknown): RpcLimitError["kind"] | undefined;
};

/** Whether an endpoint has failed or kept a call waiting since its last result. */
export function isFailing({ health }: Pick<Endpoint, "health">): boolean {
  return health.failures > 0 || health.isLate;
}

/** Whether a call submits a transaction. */
export function isBroadcast({ method }: RpcCall): boolean {
  return method.startsWith("eth_send");
}
