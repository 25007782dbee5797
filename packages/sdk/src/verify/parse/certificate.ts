import {
  checkRequest,
  FatalError,
  isQuorateError,
  listPastedParts,
  MAX_FILE_NAME,
  MAX_FILES,
  type MarketDomain,
  type Package,
  type Request,
  type ShownParts,
} from "@quorate/core/internal";
import { requestSchema, toBase64 } from "@quorate/wire/internal";
import type { Hex } from "viem";
import * as z from "zod";
import { blocksSchema, type CertificateEvidence, evidenceSchema } from "../../chain/evidence/evidence.ts";
import { addressSchema, hexSchema } from "../../common/schemas.ts";
import type { Coded, MalformedData } from "../findings.ts";
import { malformedWording } from "../wording/malformed.ts";
import { getText } from "../wording/texts.ts";
import { packLink, ROUTE, unpackPastedLink } from "./certificate-link.ts";

/**
 * Evidence of a job's accepted result, which anyone can check against the chain without the requester's keys or relays.
 * It reveals only what its owner chose to show.
 */
export type Certificate = MarketDomain & {
  /**
   * The version of this object. Files and links have their own, which is 3 if they have `evidence`, and else 2 if
   * they have a title or refer to a ready program by hash.
   */
  readonly version: 1;
  /** Text that nothing checks, and that anyone who passes the certificate on can change. */
  readonly title?: string | undefined;
  /** The job request. Its digest is the job ID. */
  readonly request: Request;
  /** Ties the result to the hash that the market settled. */
  readonly resultKey: Hex;
  readonly result: Uint8Array;
  /** The program, and possibly the data, if the owner chose to show them. */
  readonly package?: ShownPackage | undefined;
  /** The blocks of `evidence`. Without it, they're only where a check looks first for the job's events. */
  readonly blocks: { readonly opened: number; readonly settled: number };
  /** Tells readers who agreed and when, after their RPC endpoints have dropped the job's events. */
  readonly evidence?: CertificateEvidence | undefined;
};

/** What a certificate shows: the result alone, the program and its options too, or also the data. */
export type CertificateShows = "result" | "program" | "everything";

/**
 * Either a whole package with the key that ties it to the request, or parts that can be verified on their own. It also
 * holds the shared files by name, except large ones such as interpreters, which anyone who reruns the job already has.
 */
export type ShownPackage = ({ readonly contentKey: Hex; readonly bytes: Uint8Array } | ShownParts) & {
  readonly shared?: Readonly<Record<string, Uint8Array>> | undefined;
  /**
   * SHA-256 of a ready program, in hex. The program's file is left empty, and a check fills it in from its own copy.
   */
  readonly ready?: string | undefined;
};

/** The maximum length of a certificate's title, in characters. */
export const MAX_CERTIFICATE_TITLE = 100;

/** Enough for a package with the maximum number of files. */
const MAX_HASHES = 2 * MAX_FILES;

/** In seconds. Each market sets its own window limits. */
const ANY_WINDOW = { minWindow: 1, maxWindow: 2 ** 32 - 1 };

const hash = hexSchema(32);
const bytes = z.codec(z.base64(), z.instanceof(Uint8Array<ArrayBufferLike>), {
  decode: (text) => {
    const letters = atob(text);
    return new Uint8Array(letters.length).map((_, index) => letters.charCodeAt(index));
  },
  encode: toBase64,
});

const shared = z.record(z.string().max(MAX_FILE_NAME), bytes).optional();
const ready = z
  .string()
  .regex(/^[0-9a-f]{64}$/)
  .optional();

/** One line, without bidirectional control characters. */
const isTitle = (text: string): boolean =>
  text.length <= MAX_CERTIFICATE_TITLE &&
  /\S/.test(text) &&
  text.isWellFormed() &&
  !/[\p{Cc}\u2028-\u202e\u2066-\u2069]/u.test(text);

/**
 * Checks a title before anything is fetched for its certificate.
 *
 * @throws FatalError `CERTIFICATE_TITLE_INVALID`.
 */
export function parseCertificateTitle(title: string): string {
  if (isTitle(title.trim())) return title.trim();
  throw new FatalError(
    "CERTIFICATE_TITLE_INVALID",
    `A certificate's title has to be one line of 1 to ${MAX_CERTIFICATE_TITLE} characters. ` +
      "Shorten it, or leave it out.",
  );
}

const certificateSchema = z.strictObject({
  type: z.literal("quorate-certificate"),
  version: z.literal([1, 2, 3]),
  title: z.string().refine(isTitle).optional(),
  chainId: z.int().min(1),
  market: addressSchema,
  request: requestSchema as z.ZodType<Request, unknown>,
  resultKey: hash,
  result: bytes,
  package: z
    .union([
      z.strictObject({ contentKey: hash, bytes, shared, ready }),
      z.strictObject({
        hashes: z.array(hash).max(MAX_HASHES).readonly(),
        parts: z
          .array(z.strictObject({ index: z.int().min(0), salt: hash, name: z.string().max(MAX_FILE_NAME), bytes }))
          .readonly(),
        shared,
        ready,
      }),
    ])
    .optional(),
  blocks: blocksSchema,
  evidence: evidenceSchema.optional(),
});

/**
 * Serializes a certificate for a file.
 *
 * @throws FatalError `CERTIFICATE_INVALID`, which names the invalid fields.
 */
export function encodeCertificate(certificate: Certificate): string {
  return `${JSON.stringify(certificateToJson(certificate), null, 2)}\n`;
}

/** The lowest file and link version that supports everything the certificate uses. */
function formatVersion({ title, package: shown, evidence }: Certificate): 1 | 2 | 3 {
  if (evidence !== undefined) return 3;
  return title === undefined && shown?.ready === undefined ? 1 : 2;
}

/** A package as JSON, with its files in base64. */
export function packageToJson({ manifest, files }: Package): unknown {
  return { manifest, files: Object.fromEntries([...files].map(([name, content]) => [name, bytes.encode(content)])) };
}

/** What a certificate's file holds. */
export function certificateToJson(certificate: Certificate): unknown {
  const version = formatVersion(certificate);
  const encoded = z.safeEncode(certificateSchema, { type: "quorate-certificate", ...certificate, version });
  if (encoded.success) return encoded.data;
  throw invalid(listInvalidFields(encoded.error));
}

/** Encodes a certificate as the last segment of a link, which the web app opens at `#/certificate/…`. */
export function certificateLinkPart(certificate: Certificate): string {
  return packLink(certificateToJson(certificate), formatVersion(certificate));
}

/**
 * Parses an untrusted certificate, without verifying it. Call `checkCertificate` for that.
 *
 * @param text The file's content, or a certificate link.
 * @throws FatalError `CERTIFICATE_INVALID`, which names the invalid fields.
 */
export function parseCertificate(text: string): Certificate {
  const read = readCertificate(text);
  if ("code" in read) throw invalid(read);
  return read;
}

/** Like {@link parseCertificate}, but returns what is wrong. */
export function readCertificate(text: string): Certificate | Coded<MalformedData> {
  let json: unknown;
  const trimmed = text.trim();
  if (/^<(?!https?:)/.test(trimmed)) return { code: "webPage" };

  const [link, ...others] = trimmed.startsWith("{") ? [] : listPastedParts(trimmed, ROUTE);
  if (others.some((parts) => !parts.some((part) => link?.includes(part)))) return { code: "severalLinks" };

  try {
    json = link === undefined ? JSON.parse(trimmed) : unpackPastedLink(link);
  } catch {
    return { code: "notJson" };
  }

  const { type, version } = (json ?? {}) as { readonly type?: unknown; readonly version?: unknown };
  if (type !== "quorate-certificate") return { code: "otherType" };
  if (version !== 1 && version !== 2 && version !== 3) return { code: "newerVersion" };

  const parsed = certificateSchema.safeParse(json);
  if (!parsed.success) return listInvalidFields(parsed.error);
  const { type: _type, ...fields } = parsed.data;
  const certificate: Certificate = { ...fields, version: 1 };
  if (version < formatVersion(certificate)) return { code: "tooNewForVersion" };

  try {
    checkRequest(certificate.request, ANY_WINDOW);
  } catch (error) {
    if (!isQuorateError(error)) throw error;
    return { code: "impossibleRequest", detail: error.message };
  }
  return certificate;
}

/** How much of its job a certificate shows. */
export function getShows({ package: shown }: Certificate): CertificateShows {
  if (shown === undefined) return "result";
  return "parts" in shown ? "program" : "everything";
}

/** Only lists known field names, because an attacker can put any text in an unknown one. */
function listInvalidFields({ issues }: z.core.$ZodError): Coded<MalformedData> {
  const fields = issues
    .filter(({ code }) => code !== "unrecognized_keys")
    .map(({ path }) =>
      path
        .map(String)
        .join(".")
        .replace(/(?<=shared)\..*/s, ""),
    );
  return { code: "invalidFields", fields: [...new Set(fields)] };
}

function invalid(finding: Coded<MalformedData>): FatalError {
  return new FatalError("CERTIFICATE_INVALID", getText(malformedWording, finding));
}
