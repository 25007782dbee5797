import { pause, RetryableError } from "@quorate/core";

/** How long a node may be behind what this client saw, milliseconds. */
const PATIENCE_MS = 60_000;

/** By client: what it saw on chain. Behind a load balancer the next answer may come from a node that has not seen it yet. */
const witnessed = new WeakMap<object, Set<string>>();

/**
 * Remembers something that the chain showed.
 *
 * @param context Of the client that saw it.
 * @param fact Names it.
 */
export function witness(context: object, fact: string): void {
  witnessed.set(context, (witnessed.get(context) ?? new Set()).add(fact));
}

/**
 * Tells whether a client saw something on chain.
 *
 * @param context Of the client.
 * @param fact As given to {@link witness}.
 */
export function hasWitnessed(context: object, fact: string): boolean {
  return witnessed.get(context)?.has(fact) === true;
}

/**
 * Reads a state; again until the node shows what this client has seen already.
 *
 * @param context Of the client that reads.
 * @param fact As given to {@link witness}; when it was not seen, the first reading counts.
 * @param read Reads the state.
 * @param isShown Whether the state shows the fact.
 * @param options Pause between readings, signal.
 * @returns The state; after a minute whatever the node says.
 */
export async function readWitnessed<T>(
  context: object,
  fact: string,
  read: () => Promise<T>,
  isShown: (state: T) => boolean,
  options: { readonly pauseMs: number; readonly signal?: AbortSignal | undefined },
): Promise<T> {
  const until = hasWitnessed(context, fact) ? performance.now() + PATIENCE_MS : 0;
  for (;;) {
    try {
      const state = await read();
      if (isShown(state) || performance.now() >= until) return state;
    } catch (error) {
      // Nodes that contradict each other are not all where this one was.
      if (!(error instanceof RetryableError) || performance.now() >= until) throw error;
    }
    await pause(options.pauseMs, options.signal);
  }
}
