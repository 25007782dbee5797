// viem's actions take no signal, so an aborted call would wait for each RPC request to time out.
import { AsyncLocalStorage } from "node:async_hooks";
import { isQuorateError } from "@quorate/core";

/** An aborted call may still clean up, and share requests with other calls. So its requests get this long. */
const GRACE_MS = 1_000;

const calls = new AsyncLocalStorage<{ requests: AbortController }>();

/** Returns the signal for an RPC request of the current call. */
export function getRpcSignal(): AbortSignal | undefined {
  return calls.getStore()?.requests.signal;
}

/** Wraps a call, so that its signal also ends the RPC requests that it's waiting for. */
export function withRpcSignal(call: (request: never, options: never) => Promise<unknown>): typeof call {
  return async (request, options) => {
    // `finishChecks` takes only options.
    const { signal } = Object(options ?? request);
    if (!(signal instanceof AbortSignal)) return await call(request, options);

    const state = { requests: new AbortController() };
    let timer: NodeJS.Timeout | undefined;
    const onAbort = (): void => {
      timer = setInterval(() => {
        state.requests.abort(new Error("The request was canceled."));
        state.requests = new AbortController();
      }, GRACE_MS);
    };
    if (signal.aborted) onAbort();
    else signal.addEventListener("abort", onAbort);

    try {
      return await calls.run(state, call, request, options);
    } catch (error) {
      if (isQuorateError(error, "NODE_UNREACHABLE")) signal.throwIfAborted();
      throw error;
    } finally {
      signal.removeEventListener("abort", onAbort);
      clearInterval(timer);
    }
  };
}
