import { FatalError, type QuorateError, RetryableError } from "@quorate/core";

/**
 * A data provider's error codes, with their HTTP status and whether a retry may succeed. Anything that depends on a
 * record or a subject is `CANNOT_ANSWER`, so that a refusal leaks nothing.
 */
export const domainErrors = {
  MALFORMED_JSON: { status: 400, retryable: false },
  MALFORMED_URL: { status: 400, retryable: false },
  INVALID_MESSAGE: { status: 400, retryable: false },
  CANNOT_ANSWER: { status: 403, retryable: false },
  NOT_FOUND: { status: 404, retryable: false },
  UNKNOWN_DATASET: { status: 404, retryable: false },
  METHOD_NOT_ALLOWED: { status: 405, retryable: false },
  NOT_ACCEPTABLE: { status: 406, retryable: false },
  PAYLOAD_TOO_LARGE: { status: 413, retryable: false },
  UNSUPPORTED_MEDIA_TYPE: { status: 415, retryable: false },
  RATE_LIMITED: { status: 429, retryable: true },
  TOO_MANY_KEYS: { status: 429, retryable: true },
  INTERNAL: { status: 500, retryable: true },
  DOMAIN_BUSY: { status: 503, retryable: true },
} as const;

/** A data provider's error code. */
export type DomainErrorCode = keyof typeof domainErrors;

/** The name that errors carry for the data provider's guide. It's sent to clients, so it stays when the page moves. */
export const DOMAIN_DOCS_PATH = "guides/domain.md";

/** Creates a retryable or fatal error for a code from {@link domainErrors}. */
export function domainError(code: DomainErrorCode, message: string, cause?: unknown): QuorateError {
  const { retryable, status } = domainErrors[code];
  const Class = retryable ? RetryableError : FatalError;
  return new Class(code, message, { cause, docsPath: DOMAIN_DOCS_PATH, details: { status } });
}
