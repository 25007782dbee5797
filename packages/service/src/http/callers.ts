import { createHmac } from "node:crypto";
import type { IncomingMessage, ServerResponse } from "node:http";
import { isIP } from "node:net";
import type { RateLimiter } from "./limiters.ts";

/** An Express request. */
export type Call = IncomingMessage & {
  /** The client's address, from the connection or trusted proxies. */
  readonly ip?: string | undefined;
  readonly route?: { readonly path?: unknown } | undefined;
};

/** An Express middleware. */
export type Middleware = (request: Call, response: ServerResponse, next: () => void) => void;

/**
 * Returns the network that a caller is counted under: an IPv4 address, or an IPv6 /48, the usual size of one site. All
 * invalid addresses count together as `0.0.0.0`.
 *
 * @param address From the connection or `X-Forwarded-For`. Some proxies append a port.
 */
export function getNetwork(address: string | undefined): string {
  const [, inBrackets, v4] = /^(?:\[(.*)\]|(?:::ffff:)?([\d.]+))(?::\d+)?$/i.exec(address ?? "") ?? [];
  const plain = inBrackets ?? v4 ?? address ?? "";
  if (isIP(plain) !== 6) return isIP(plain) === 4 ? plain : "0.0.0.0";
  const [head = [], tail] = plain.split("::").map((part) => (part === "" ? [] : part.split(":")));
  const zeros = tail === undefined ? [] : Array<string>(8 - head.length - tail.length).fill("0");
  const site = [...head, ...zeros, ...(tail ?? [])].slice(0, 3);
  return `${site.map((group) => Number.parseInt(group, 16).toString(16)).join(":")}::/48`;
}

/** Creates a function that identifies callers by a keyed pseudonym of their network. IP addresses are never stored. */
export function createSourceResolver(secret: string | Uint8Array): (request: Call) => string {
  return ({ ip }) => createHmac("sha256", secret).update(getNetwork(ip)).digest("hex").slice(0, 24);
}

/**
 * Times each response.
 *
 * @param onAnswer Receives the route pattern, the status and the duration in seconds.
 */
export function measure(onAnswer: (route: string, status: number, seconds: number) => void): Middleware {
  return (request, response, next) => {
    const startedAt = performance.now();
    response.once("finish", () => {
      const { statusCode } = response;
      const path = request.route?.path;
      // Keep label cardinality low: unknown paths and methods don't get their own.
      const route = typeof path === "string" && statusCode !== 405 ? `${request.method} ${path}` : "none";
      onAnswer(route, statusCode, (performance.now() - startedAt) / 1000);
    });
    next();
  };
}

/**
 * Rate-limits each source per minute, and reports the remaining calls in headers.
 *
 * @param refuse Responds to a call that exceeds the limit.
 */
export function limitCalls(
  getLimiter: (request: Call) => RateLimiter,
  getSource: (request: Call) => string,
  refuse: (response: ServerResponse, message: string) => void,
): Middleware {
  return (request, response, next) => {
    const [budget, source] = [getLimiter(request), getSource(request)];
    const isAllowed = budget.spend(source);
    const { most: max, resetS } = budget;
    // https://datatracker.ietf.org/doc/draft-ietf-httpapi-ratelimit-headers/07/
    response.setHeader("RateLimit-Policy", `${max};w=60`);
    response.setHeader("RateLimit", `limit=${max}, remaining=${budget.left(source)}, reset=${resetS}`);
    if (isAllowed) return next();
    response.setHeader("Retry-After", String(resetS));
    refuse(response, `More than ${max} requests of this kind per minute. Slow down.`);
  };
}
