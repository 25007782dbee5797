import { HttpRequestError, RpcRequestError } from "viem";
import type { Endpoint } from "../rpc/endpoint.ts";

const url = "http://127.0.0.1:1";

/** A node's JSON-RPC error. With a status, it came in a failed HTTP response. */
export function buildRpcError(
  code: number,
  message = "no",
  { data, status }: { data?: string; status?: number } = {},
): Error {
  return Object.assign(new RpcRequestError({ body: {}, url, error: { code, message, data } }), { status });
}

/** A failed HTTP request, with a status if there was a response. */
export function buildHttpError(status?: number, cause?: object): Error {
  return new HttpRequestError({ url, status, details: "failed", cause: cause as Error });
}

/** An endpoint whose health the test sets. An error's message is the limit that it reports. */
export function buildEndpoint(
  name: string,
  send: Endpoint["send"] = async () => name,
  health: Partial<Endpoint["health"]> = {},
): Endpoint {
  return {
    name,
    send,
    health: { failures: 0, isLate: false, isSlow: false, isSilent: false, ...health } as Endpoint["health"],
    findLimit: (error) => (["rate", "range", "plan"] as const).find((kind) => kind === Object(error).details),
  };
}
