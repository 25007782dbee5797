/**
 * Adds `URL.canParse` and `AbortSignal.any` where they're missing, as on iOS 16. Call it once in each page or worker,
 * before anything else.
 */
export function installPolyfills(): void {
  URL.canParse ??= canParse;
  AbortSignal.any ??= combineSignals;
}

function canParse(url: string | URL, base?: string | URL): boolean {
  try {
    new URL(url, base);
    return true;
  } catch {
    return false;
  }
}

function combineSignals(signals: Iterable<AbortSignal>): AbortSignal {
  const combined = new AbortController();

  for (const source of signals) {
    const abort = (): void => combined.abort(source.reason);
    if (source.aborted) abort();
    else source.addEventListener("abort", abort, { signal: combined.signal });
  }
  return combined.signal;
}
