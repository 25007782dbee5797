import { type Address, FatalError, isQuorateError, type QuorateError } from "@quorate/core/internal";
import { isAddressEqual } from "viem";
import * as z from "zod";
import { exchangeBytes, parseJson } from "./client/transport.ts";
import { address, describeIssues, line, uint } from "./internal/primitives.ts";
import type { Profile } from "./profile.ts";

/** The well-known path (RFC 8615) where a site lists its providers. */
const WELL_KNOWN_PATH = "/.well-known/quorate.json";

/** Maximum size of that document. */
const MAX_DOCUMENT_BYTES = 65_536;

/** The document at {@link WELL_KNOWN_PATH}. Keys that a reader does not know are ignored. */
export type ProofDocument = {
  readonly version: 1;
  /** Providers that belong to the organization behind the site; on every chain, or on one. */
  readonly providers: readonly { readonly address: Address; readonly chainId?: number | undefined }[];
  /** How customers reach the organization, such as an email address. One line of up to 200 characters. */
  readonly contact?: string | undefined;
};

/** Schema of a {@link ProofDocument}. */
export const proofDocumentSchema: z.ZodType<ProofDocument, unknown> = z.object({
  version: z.literal(1),
  providers: z.array(z.object({ address, chainId: uint(53).optional() })).max(256),
  // Any other form is ignored, like an unknown key.
  contact: line(200).optional().catch(undefined),
});

/** Options of {@link verifyProfileUrl}. */
export type VerifyProfileUrlOptions = {
  readonly fetch?: typeof fetch | undefined;
  readonly signal?: AbortSignal | undefined;
  /** Milliseconds, default 10,000. */
  readonly timeoutMs?: number | undefined;
  /** The provider's chain. A document may list a provider for one chain only. */
  readonly chainId: number;
  /** Allows HTTP and local network addresses. Only for local markets. Default: false. */
  readonly allowLocal?: boolean | undefined;
};

/** The result of {@link verifyProfileUrl}. */
export type ProfileUrlVerdict =
  | { readonly proved: true; readonly origin: string; readonly contact?: string }
  | { readonly proved: false; readonly error: QuorateError };

/**
 * Checks that a verified profile's website lists the provider in `/.well-known/quorate.json`. The signature binds the
 * profile to the provider, and this binds the provider to a domain that people know.
 *
 * @returns On failure, an `error` of `PROFILE_URL_MISSING`, `PROFILE_URL_REFUSED` (not HTTPS, or a local address),
 *   `PROFILE_URL_UNREADABLE` (may be temporary) or `PROFILE_URL_NOT_NAMED` (the provider isn't listed).
 * @throws Only the signal's reason, when the caller aborts
 */
export async function verifyProfileUrl(
  profile: Pick<Profile, "provider" | "body">,
  options: VerifyProfileUrlOptions,
): Promise<ProfileUrlVerdict> {
  const { url: text } = profile.body;
  if (text === undefined) return refused("PROFILE_URL_MISSING", "The profile doesn't name a site.");
  const url = new URL(text);
  if (!options.allowLocal && (url.protocol !== "https:" || url.port !== "" || isLocalName(url.hostname))) {
    return refused("PROFILE_URL_REFUSED", `${url.origin} is not a public https site on the usual port.`);
  }
  const target = new URL(WELL_KNOWN_PATH, url.origin).href;
  let json: unknown;
  try {
    const bytes = await exchangeBytes(options.fetch ?? ((input, init) => globalThis.fetch(input, init)), {
      url: target,
      method: "GET",
      headers: { accept: "application/json" },
      signal: options.signal,
      timeoutMs: options.timeoutMs ?? 10_000,
      maxBytes: MAX_DOCUMENT_BYTES,
    });
    json = parseJson(bytes, target);
  } catch (cause) {
    if (!isQuorateError(cause)) throw cause;
    return refused("PROFILE_URL_UNREADABLE", `${target} cannot be read: ${cause.message}`, cause);
  }
  const document = proofDocumentSchema.safeParse(json);
  if (!document.success) {
    return refused(
      "PROFILE_URL_UNREADABLE",
      `${target} isn't a valid quorate.json: ${describeIssues(document.error)}.`,
    );
  }
  const isNamed = document.data.providers.some(
    (entry) =>
      isAddressEqual(entry.address, profile.provider) &&
      (entry.chainId === undefined || entry.chainId === options.chainId),
  );
  const { contact } = document.data;
  if (isNamed) return { proved: true, origin: url.origin, ...(contact !== undefined && { contact }) };
  return refused("PROFILE_URL_NOT_NAMED", `${target} does not name ${profile.provider} on chain ${options.chainId}.`);
}

function refused(code: string, message: string, cause?: unknown): ProfileUrlVerdict {
  return { proved: false, error: new FatalError(code, message, { cause }) };
}

/**
 * Hosts that an untrusted profile must not make a reader call (SSRF): IP literals and local network names. A public
 * name that resolves to a private address is left to the operator's firewall.
 */
function isLocalName(host: string): boolean {
  // A trailing dot names the same host.
  const hostname = host.replace(/\.$/, "");
  if (hostname.startsWith("[") || /^[0-9.]+$/.test(hostname) || !hostname.includes(".")) return true;
  return /\.(local|localhost|internal|lan|home|corp|intranet|home\.arpa)$/i.test(hostname);
}
