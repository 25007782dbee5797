import { isLoopbackUrl } from "@quorate/core/internal";

/** The most that a provider's profile can list. */
const MAX_RELAYS = 8;

/** Whether a URL is a bare origin, as browsers write it. */
export function isOrigin(text: string): boolean {
  return /^https?:\/\/[\w.:[\]-]{1,200}$/.test(text) && URL.canParse(text) && new URL(text).origin === text;
}

/** A member can't point others at their own machine, or at a host without TLS, unless they already use such a relay. */
export function keepReachable(urls: readonly string[], relays: readonly string[]): readonly string[] {
  const lacksTls = (url: string): boolean => url.startsWith("http:") && !isLoopbackUrl(url);
  return urls.filter((url) => {
    if (isLoopbackUrl(url)) return relays.every(isLoopbackUrl);
    return !lacksTls(url) || relays.some(lacksTls);
  });
}

/** Applies a change of a market's servers to a list of relays. Those that the user chose stay, and so does the last. */
export function replaceServers(
  relays: readonly string[],
  before: readonly string[],
  after: readonly string[],
): readonly string[] {
  const [former, current] = [keepReachable(before, relays), keepReachable(after, relays)];
  const kept = relays.filter((url) => current.includes(url) || !former.includes(url));

  // From a list with room, the user has dropped whatever is missing.
  const isFull = relays.length >= MAX_RELAYS;
  const added = current.filter((url) => isFull || !former.includes(url));

  const followed = [...new Set([...kept, ...added])].slice(0, Math.max(MAX_RELAYS, kept.length));
  return followed.length === 0 ? relays : followed;
}
