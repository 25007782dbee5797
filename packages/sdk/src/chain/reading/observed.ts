import { getChainTimeouts } from "@quorate/chain/internal";
import { pause, RetryableError } from "@quorate/core/internal";

/**
 * What each client has seen on chain. Behind a load balancer, the next response may come from a server that hasn't seen
 * it yet.
 */
const observed = new WeakMap<object, Set<string>>();

/** A server's client lives for months, and only its recent facts can still be missing from a node. */
const MAX_FACTS = 10_000;

/**
 * Remembers that a client has seen a fact on chain.
 *
 * @param observer An object that lives as long as the client.
 */
export function markObserved(observer: object, fact: string): void {
  const facts = (observed.get(observer) ?? new Set<string>()).add(fact);
  observed.set(observer, facts);

  const [oldest = fact] = facts;
  if (facts.size > MAX_FACTS) facts.delete(oldest);
}

/** Whether {@link markObserved} was called for this client and fact. */
export function hasObserved(observer: object, fact: string): boolean {
  return observed.get(observer)?.has(fact) === true;
}

/**
 * Reads state, and retries for a while until it reflects a fact that this client has already seen. If the fact
 * wasn't seen, the first read is returned.
 *
 * @param isShown Whether the state reflects the fact.
 */
export async function readAfterObserved<T>(
  observer: object,
  fact: string,
  read: () => Promise<T>,
  isShown: (state: T) => boolean,
  options: { readonly chainId: number; readonly pauseMs: number; readonly signal?: AbortSignal | undefined },
): Promise<T> {
  const { lagMs } = getChainTimeouts(options.chainId);
  const until = hasObserved(observer, fact) ? performance.now() + lagMs : 0;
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
