// A store refuses all writes while a call holds a lost lock. That call may be waiting for a long job, so it's aborted.
import { AsyncLocalStorage } from "node:async_hooks";

type Options = { readonly signal?: AbortSignal | undefined };

const calls = new AsyncLocalStorage<AbortController>();

/** Returns the function that aborts the current call. */
export function getLossHandler(): (error: Error) => void {
  const call = calls.getStore();
  return (error) => call?.abort(error);
}

/** Wraps a call, so that it ends as soon as the store reports that one of its locks is lost. */
export function abortOnLostLock<Request, Given extends Options | undefined, Result>(
  call: (request: Request, options: Given) => Promise<Result>,
): typeof call {
  return (request, options) => {
    const lost = new AbortController();
    const own = options?.signal ?? lost.signal;
    // The call itself explains what's wrong with its options.
    const isValid = own instanceof AbortSignal && ["object", "undefined"].includes(typeof options);
    if (!isValid || options instanceof AbortSignal) return call(request, options);

    const signal = AbortSignal.any([own, lost.signal]);
    return calls.run(lost, () => call(request, { ...options, signal }));
  };
}
