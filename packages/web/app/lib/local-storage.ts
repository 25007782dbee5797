/** `localStorage`, unless the browser denies it, in which case even reading the property throws. */
export function getLocalStorage(): Storage | undefined {
  try {
    return localStorage ?? undefined;
  } catch {
    return undefined;
  }
}
