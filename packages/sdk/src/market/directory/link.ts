import { createHash } from "node:crypto";
import { canonicalJson, FatalError } from "@quorate/core/internal";
import type { Deployment } from "./directory.ts";
import { isOrigin } from "./urls.ts";

/** The hash by which a link names a deployment. */
export function getFingerprint({ signature: _, ...deployment }: Deployment): string {
  return createHash("sha256").update(canonicalJson(deployment)).digest("hex").slice(0, 40);
}

/** The link for joining through one of a market's servers. In a browser, it opens the web app. */
export function formatLink(server: string, deployment: Deployment): string {
  return `${server}/join/${getFingerprint(deployment)}`;
}

/**
 * Splits a market's link.
 *
 * @throws FatalError `USAGE_NETWORK`
 */
export function parseLink(link: string): { readonly server: string; readonly fingerprint: string } {
  const [, server, fingerprint] = /^(.+)\/join\/([0-9a-f]{40})\/?$/i.exec(link.trim()) ?? [];
  if (server === undefined || fingerprint === undefined)
    throw new FatalError(
      "USAGE_NETWORK",
      `"${link}" isn't a market's link, which ends with /join/ and 40 characters. Ask a member for the whole link.`,
    );
  return { server: parseOrigin(server, "The link's server"), fingerprint: fingerprint.toLowerCase() };
}

/**
 * Reads the public URL of a server.
 *
 * @throws FatalError `USAGE_NETWORK`
 */
export function parseOrigin(text: string, what: string): string {
  const origin = URL.canParse(text) ? new URL(text).href.replace(/\/$/, "") : "";
  if (isOrigin(origin)) return origin;
  throw new FatalError(
    "USAGE_NETWORK",
    `${what} "${text}" must be a URL without a path, such as https://market.example.`,
  );
}
