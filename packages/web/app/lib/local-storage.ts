/** `localStorage`, unless the browser denies it. Even naming it throws then. */
export function getLocalStorage(): Storage | undefined {
  try {
    return localStorage ?? undefined;
  } catch {
    return undefined;
  }
}
