/**
 * How many reverse proxies a server trusts unless its operator says. Our servers don't speak TLS, so an HTTPS URL
 * belongs to a proxy in front, without whose `X-Forwarded-For` all visitors would share one quota.
 */
export function countProxies(...publicUrls: readonly (string | undefined)[]): number {
  return publicUrls.some((url) => /^https:/i.test(url ?? "")) ? 1 : 0;
}
