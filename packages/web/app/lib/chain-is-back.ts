const listeners = new Set<() => void>();

/** Says that the chain answers again after an outage. */
export function tellChainIsBack(): void {
  for (const listener of [...listeners]) listener();
}

/**
 * Calls a listener whenever an outage ends.
 *
 * @returns What ends it.
 */
export function whenChainIsBack(listener: () => void): () => void {
  listeners.add(listener);
  return () => void listeners.delete(listener);
}
