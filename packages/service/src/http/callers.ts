import { createHmac } from "node:crypto";
import type { IncomingMessage, ServerResponse } from "node:http";
import { isIP } from "node:net";
import type { RateLimiter } from "./places.ts";

/** A request as Express hands it on. */
export type Call = IncomingMessage & {
  /** Address of the caller, by the connection or the proxies that are believed. */
  readonly ip?: string | undefined;
  readonly route?: { readonly path?: unknown } | undefined;
};

/** A handler of Express that hands on what it does not answer. */
export type Middleware = (request: Call, response: ServerResponse, next: () => void) => void;

/**
 * The network by which a caller counts: an IPv4 address, or an IPv6 /48, of which a site or a customer of a host has
 * one.
 *
 * @param address What the connection or `X-Forwarded-For` says. Some proxies write the port behind it.
 * @returns `0.0.0.0` for whatever is no address, so that all of it counts together.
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

/**
 * Names callers by a pseudonym of their network; addresses themselves are never kept.
 *
 * @param secret Key of the pseudonyms.
 */
export function createSourceResolver(secret: string | Uint8Array): (request: Call) => string {
  return ({ ip }) => createHmac("sha256", secret).update(getNetwork(ip)).digest("hex").slice(0, 24);
}

/**
 * Measures each answer.
 *
 * @param onAnswer Told the route's pattern, its status and the time that it took, seconds.
 */
export function measure(onAnswer: (route: string, status: number, seconds: number) => void): Middleware {
  return (request, response, next) => {
    const startedAt = performance.now();
    response.once("finish", () => {
      const { statusCode } = response;
      const path = request.route?.path;
      // Labels must stay few: neither paths nor methods that a route does not have make one.
      const route = typeof path === "string" && statusCode !== 405 ? `${request.method} ${path}` : "none";
      onAnswer(route, statusCode, (performance.now() - startedAt) / 1000);
    });
    next();
  };
}

/**
 * Lets each source make so many calls a minute, and tells it how many are left.
 *
 * @param getLimiter Budget of a call.
 * @param getSource Who calls.
 * @param refuse Answers a call for which there is no budget.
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
    refuse(response, `More than ${max} requests of this sort in a minute. Slow down.`);
  };
}
