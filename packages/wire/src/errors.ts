import { FatalError, type QuorateError, RetryableError } from "@quorate/core";
import * as z from "zod";
import { describeIssues } from "./internal/primitives.ts";

/** A relay's error codes, with their HTTP status and whether a retry may succeed. The codes are stable. */
export const relayErrors = {
  MALFORMED_JSON: { status: 400, retryable: false },
  MALFORMED_URL: { status: 400, retryable: false },
  INVALID_MESSAGE: { status: 400, retryable: false },
  INVALID_PROFILE: { status: 400, retryable: false },
  INVALID_CID: { status: 400, retryable: false },
  INVALID_QUERY: { status: 400, retryable: false },
  INVALID_TOPIC: { status: 400, retryable: false },
  BLOCK_MISMATCH: { status: 400, retryable: false },
  MESSAGE_EXPIRED: { status: 400, retryable: false },
  MESSAGE_FROM_FUTURE: { status: 400, retryable: false },
  LIFETIME_TOO_LONG: { status: 400, retryable: false },
  BAD_SIGNATURE: { status: 403, retryable: false },
  NOT_FOUND: { status: 404, retryable: false },
  BLOCK_NOT_FOUND: { status: 404, retryable: true },
  PROFILE_NOT_FOUND: { status: 404, retryable: true },
  METHOD_NOT_ALLOWED: { status: 405, retryable: false },
  NOT_ACCEPTABLE: { status: 406, retryable: false },
  OUTDATED: { status: 409, retryable: false },
  LINK_REMOVED: { status: 410, retryable: false },
  BLOCK_NOT_CACHED: { status: 412, retryable: true },
  PAYLOAD_TOO_LARGE: { status: 413, retryable: false },
  UNSUPPORTED_MEDIA_TYPE: { status: 415, retryable: false },
  RATE_LIMITED: { status: 429, retryable: true },
  SENDER_QUOTA_EXCEEDED: { status: 429, retryable: true },
  SOURCE_QUOTA_EXCEEDED: { status: 429, retryable: true },
  TOPIC_FULL: { status: 429, retryable: true },
  TOO_MANY_STREAMS: { status: 429, retryable: true },
  INTERNAL: { status: 500, retryable: true },
  RELAY_BUSY: { status: 503, retryable: true },
  RELAY_FULL: { status: 507, retryable: true },
} as const;

/** A relay's error code. */
export type RelayErrorCode = keyof typeof relayErrors;

/** Body of every answer of a relay that is an error. */
export type RelayErrorBody = {
  readonly error: {
    /** A stable error code. A newer server may send one that this version doesn't know. */
    readonly code: string;
    /** What happened and what to do. */
    readonly message: string;
    /** A page of the documentation, relative to `docs/`. */
    readonly docs: string;
  };
};

/** Shape of {@link RelayErrorBody} as a client reads it; unknown keys are ignored. */
export const relayErrorBodySchema: z.ZodType<RelayErrorBody> = z.object({
  error: z.object({
    code: z.string().regex(/^[A-Z][A-Z0-9_]{1,63}$/),
    message: z.string().max(2000),
    docs: z.string().max(200),
  }),
});

/** The name that errors carry for the relay's guide. It's sent to clients, so it stays when the page moves. */
export const RELAY_DOCS_PATH = "guides/relay.md";

/** Creates a retryable or fatal error for a code from {@link relayErrors}. */
export function relayError(code: RelayErrorCode, message: string, cause?: unknown): QuorateError {
  const Class = relayErrors[code].retryable ? RetryableError : FatalError;
  return new Class(code, message, { cause, docsPath: RELAY_DOCS_PATH, details: { status: relayErrors[code].status } });
}

/**
 * Parses untrusted JSON into internal types, such as bigint amounts and checksummed addresses.
 *
 * @param what The subject of the error message, such as `The message`.
 * @throws FatalError with `code`, naming up to five invalid fields.
 */
export function parseWire<T>(schema: z.ZodType<T>, value: unknown, code: RelayErrorCode, what: string): T {
  const result = schema.safeParse(value);
  if (result.success) return result.data;
  throw relayError(code, `${what} does not have the expected shape: ${describeIssues(result.error)}.`);
}
