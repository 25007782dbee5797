/** A word, a short code or a number, such as `mainnet`, `arb1` or a chain's ID. */
const PLAIN_PART = /^([a-z]{1,12}|[a-z0-9]{1,5}|\d{1,9})$/;

/**
 * Names an endpoint without the API key that its URL may hold: by its host, where `…` stands for each subdomain that
 * could be one. It also takes a mistyped URL.
 */
export function endpointName(url: string): string {
  const authority = /^(?:[a-z]*:?\/\/?)?(?:[^/?#]*@)?([^/?#]*)/i.exec(url.trim())?.[1] ?? "";
  const labels = authority.toLowerCase().split(".");

  const ownLabels = labels.length > 2 ? 2 : 1;
  const mayBeKey = (label: string, at: number): boolean =>
    at < labels.length - ownLabels && !label.split("-").every((part) => PLAIN_PART.test(part));
  return labels.map((label, at) => (mayBeKey(label, at) ? "…" : label)).join(".");
}

/** Cuts each URL in a text down to its scheme and its {@link endpointName}. */
export function hideUrlKeys(text: string): string {
  return text.replace(/\b(https?|wss?):\/\/[^\s"'<>]+/gi, (url, scheme: string) => {
    const bare = `${scheme}://${endpointName(url)}`;
    return url.replace(/\/$/, "").toLowerCase() === bare.toLowerCase() ? url : `${bare}/…`;
  });
}
