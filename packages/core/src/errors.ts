import type { ErrorCode } from "./error-codes.ts";
import type { ErrorDetailsByCode } from "./error-details.ts";

export type { ErrorCode, ErrorDetailsByCode };

/** One of our codes, which editors complete, or a program's own. */
export type AnyErrorCode = ErrorCode | (string & {});

/** What is known about a code's details. */
type KnownDetails<Code> = [Code] extends [keyof ErrorDetailsByCode] ? ErrorDetailsByCode[Code] : unknown;

/** An error with a certain code, and that code's details. */
export type ErrorWithCode<Code extends AnyErrorCode> = QuorateError & {
  readonly code: Code;
  readonly details: KnownDetails<Code>;
};

/** Machine-readable error details. Never contains a secret. */
export type ErrorDetails = Readonly<Record<string, string | number | boolean>>;

/** Merge `{ details: true }` into this to have the details checked wherever you construct an error with our codes. */
// biome-ignore lint/suspicious/noEmptyInterface: programs extend it by declaration merging
export interface ErrorChecks {}

/** The check is opt-in, because programs were free to give any code any details. */
type RequiredDetails<Code> = ErrorChecks extends { details: true } ? KnownDetails<Code> : unknown;

/** Optional parts of a {@link QuorateError}. */
export type QuorateErrorOptions<Code extends AnyErrorCode = AnyErrorCode> = {
  /** The underlying error. */
  readonly cause?: unknown;
  /** A helpful page under `docs/`, such as `protocol/lifecycle.md#actions`. */
  readonly docsPath?: string | undefined;
  /** Machine-readable details, without secrets. */
  readonly details?: (ErrorDetails & RequiredDetails<Code>) | undefined;
};

/**
 * Makes `instanceof` accept a class's errors from every copy of this module. A program has two copies if it uses both
 * `quorate/core` and a package that depends on `@quorate/core`. Subclasses keep the ordinary check.
 */
function shareAcrossCopies(type: { readonly prototype: Error }, name: string): void {
  const brand = Symbol.for(`quorate.${name}`);
  Object.defineProperty(type.prototype, brand, { value: true });
  Object.defineProperty(type, Symbol.hasInstance, {
    value(this: unknown, value: unknown): boolean {
      return this === type ? brand in Object(value) : Function.prototype[Symbol.hasInstance].call(this, value);
    },
  });
}

/**
 * The base class of all Quorate errors.
 *
 * The code is stable and meant for programs. The message says what happened, why, and what to do.
 */
export class QuorateError<Code extends AnyErrorCode = AnyErrorCode> extends Error {
  static {
    shareAcrossCopies(QuorateError, "QuorateError");
  }

  /** A stable code in SCREAMING_SNAKE_CASE. */
  readonly code: AnyErrorCode;
  /** A helpful page under `docs/`. */
  readonly docsPath: string | undefined;
  /** Machine-readable details. */
  readonly details: ErrorDetails | undefined;

  constructor(code: Code, message: string, options: QuorateErrorOptions<Code> = {}) {
    super(message, options.cause === undefined ? undefined : { cause: options.cause });
    this.name = new.target.name;
    this.code = code;
    this.docsPath = options.docsPath;
    this.details = options.details;
  }
}

/** The same call may succeed later without any change: a lost connection, a busy endpoint. */
export class RetryableError<Code extends AnyErrorCode = AnyErrorCode> extends QuorateError<Code> {
  static {
    shareAcrossCopies(RetryableError, "RetryableError");
  }
}

/** An error that a retry can't fix, such as malformed input or a broken rule. */
export class FatalError<Code extends AnyErrorCode = AnyErrorCode> extends QuorateError<Code> {
  static {
    shareAcrossCopies(FatalError, "FatalError");
  }
}

/** Checks whether a value is a {@link QuorateError} with a specific code, and types its `details`. */
export function isQuorateError<Code extends AnyErrorCode>(value: unknown, code: Code): value is ErrorWithCode<Code>;
/** Checks whether a value is a {@link QuorateError}, optionally with a specific code. */
export function isQuorateError(value: unknown, code?: AnyErrorCode): value is QuorateError;
export function isQuorateError(value: unknown, code?: string): value is QuorateError {
  return value instanceof QuorateError && (code === undefined || value.code === code);
}
