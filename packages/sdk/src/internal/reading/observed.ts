import { getChainTimeouts } from "@quorate/chain";
import { pause, RetryableError } from "@quorate/core";

/**
 * What each client has seen on chain. Behind a load balancer, the next response may come from a server that hasn't seen
 * it yet.
 */
const observed = new WeakMap<object, Set<string>>();

/** Remembers that a client has seen a fact on chain. */
export function markObserved(context: object, fact: string): void {
  observed.set(context, (observed.get(context) ?? new Set()).add(fact));
}

/** Whether {@link markObserved} was called for this client and fact. */
export function hasObserved(context: object, fact: string): boolean {
  return observed.get(context)?.has(fact) === true;
}

/**
 * Reads state, and retries for a while until it reflects a fact that this client has already seen. If the fact
 * wasn't seen, the first read is returned.
 *
 * @param isShown Whether the state reflects the fact.
 */
export async function readAfterObserved<T>(
  context: { readonly client: { readonly chainId: number } },
  fact: string,
  read: () => Promise<T>,
  isShown: (state: T) => boolean,
  options: { readonly pauseMs: number; readonly signal?: AbortSignal | undefined },
): Promise<T> {
  const { lagMs } = getChainTimeouts(context.client.chainId);
  const until = hasObserved(context, fact) ? performance.now() + lagMs : 0;
  for (;;) {
    try {
      const state = await read();
      if (isShown(state) || performance.now() >= until) return state;
    } catch (error) {
      // If endpoints disagree, some of them haven't caught up yet.
      if (!(error instanceof RetryableError) || performance.now() >= until) throw error;
    }
    await pause(options.pauseMs, options.signal);
  }
}
