import {
  FatalError,
  getBackoffMs,
  isQuorateError,
  type Logger,
  pause,
  QuorateError,
  RetryableError,
  readJson,
} from "@quorate/core/internal";
import { domainErrors } from "../domain/errors.ts";
import { relayErrorBodySchema, relayErrors } from "../errors.ts";
import { MIN_RATES, startProgressTimer } from "./progress.ts";

/** The kind of server, for error messages. */
export type Party = "relay" | "domain";

/** One HTTP request to a relay or data provider. */
export type Exchange = {
  /** `relay` by default. */
  readonly party?: Party | undefined;
  readonly url: string;
  readonly method: "GET" | "POST" | "PUT" | "HEAD";
  readonly headers?: Readonly<Record<string, string>> | undefined;
  readonly body?: string | Blob | undefined;
  readonly signal?: AbortSignal | undefined;
  /** How long the exchange may go without progress. */
  readonly timeoutMs: number;
  /** What counts as progress, in bytes of the response per millisecond. */
  readonly minRate?: number | undefined;
  /** `fetch` doesn't report an upload's progress, so this decides whether it gets another timeout. */
  readonly mayBeUploading?: (() => boolean) | undefined;
  readonly onBytes?: ((count: number) => void) | undefined;
  /** Maximum response size. */
  readonly maxBytes: number;
};

/** Maximum size of an error response. */
const MAX_ERROR_BYTES = 8_192;

/** The longest `Retry-After` to honor. */
const MAX_RETRY_AFTER_MS = 30_000;

/** Names the server in messages, such as "the relay example.org". */
function describeParty(party: Party | undefined, host: string): string {
  return `${party === "domain" ? "data provider" : "relay"} ${host}`;
}

/**
 * Sends a request to an untrusted server, and returns the body of a 2xx response within size and time limits.
 *
 * @throws QuorateError `RELAY_UNREACHABLE`, `RELAY_TIMEOUT`, `RELAY_RESPONSE_TOO_LARGE`, `RELAY_BAD_RESPONSE`
 *   (`DOMAIN_…` for a data provider), or the server's own code; the signal's reason on abort.
 */
export async function exchangeBytes(fetch_: typeof fetch, exchange: Exchange): Promise<Uint8Array<ArrayBuffer>> {
  const host = new URL(exchange.url).host;
  const { party, signal, timeoutMs, minRate = MIN_RATES.response } = exchange;
  signal?.throwIfAborted();
  const controller = new AbortController();
  const timeout = (): RetryableError =>
    new RetryableError(
      party === "domain" ? "DOMAIN_TIMEOUT" : "RELAY_TIMEOUT",
      `The ${describeParty(party, host)} did not answer within ${timeoutMs} ms. It may be overloaded or gone. ` +
        `Try again${party === "domain" ? "" : ", or use other relays"}.`,
    );

  const onStall = (): void => (exchange.mayBeUploading?.() ? progress.restart() : controller.abort(timeout()));
  const progress = startProgressTimer(timeoutMs, () => minRate, onStall);
  const onBytes = (count: number): void => {
    progress.count(count);
    exchange.onBytes?.(count);
  };

  const onAbort = (): void => controller.abort(signal?.reason);
  signal?.addEventListener("abort", onAbort, { once: true });
  // Race against the signal, in case `fetch` ignores it.
  const aborted = new Promise<never>((_, reject) => {
    controller.signal.addEventListener("abort", () => reject(controller.signal.reason), { once: true });
  });
  aborted.catch(() => {});
  try {
    return await Promise.race([perform(fetch_, { ...exchange, onBytes }, controller.signal, host), aborted]);
  } catch (error) {
    // Close the connection if the response wasn't fully read.
    controller.abort();
    if (signal?.aborted) throw signal.reason;
    if (isQuorateError(error)) throw error;
    throw new RetryableError(
      party === "domain" ? "DOMAIN_UNREACHABLE" : "RELAY_UNREACHABLE",
      `The ${describeParty(party, host)} cannot be reached: ` +
        `${error instanceof Error ? rootMessage(error) : String(error)}.`,
      { cause: error },
    );
  } finally {
    progress.stop();
    signal?.removeEventListener("abort", onAbort);
  }
}

async function perform(
  fetch_: typeof fetch,
  exchange: Exchange,
  signal: AbortSignal,
  host: string,
): Promise<Uint8Array<ArrayBuffer>> {
  const response = await fetch_(exchange.url, {
    method: exchange.method,
    ...(exchange.headers === undefined ? {} : { headers: exchange.headers }),
    ...(exchange.body === undefined ? {} : { body: exchange.body }),
    signal,
    // A relay must not redirect its clients, for example into the agent's own network.
    redirect: "error",
    credentials: "omit",
    referrerPolicy: "no-referrer",
  });
  if (response.ok) return readBounded(response, exchange.maxBytes, host, exchange.party, exchange.onBytes);
  throw await toResponseError(response, host, exchange.party);
}

async function toResponseError(response: Response, host: string, party: Party | undefined): Promise<QuorateError> {
  const { status } = response;
  let body: ReturnType<typeof relayErrorBodySchema.safeParse> | undefined;
  try {
    const bytes = await readBounded(response, MAX_ERROR_BYTES, host, party);
    body = relayErrorBodySchema.safeParse(JSON.parse(new TextDecoder().decode(bytes)));
  } catch {
    // Without a readable body, fall back to the HTTP status.
  }
  const retryable = status === 408 || status === 425 || status === 429 || status >= 500;
  const retryAfterMs = Math.min(Number(response.headers.get("retry-after") ?? 0) * 1000, MAX_RETRY_AFTER_MS);
  const details = { status, host, ...(retryAfterMs > 0 ? { retryAfterMs } : {}) };
  if (body?.success !== true) {
    const Class = retryable ? RetryableError : FatalError;
    return new Class(
      party === "domain" ? "DOMAIN_BAD_RESPONSE" : "RELAY_BAD_RESPONSE",
      `The ${describeParty(party, host)} answered with status ${status} and no explanation.`,
      { details },
    );
  }
  const { code, message, docs } = body.data.error;
  const errors: Readonly<Record<string, { readonly retryable: boolean }>> =
    party === "domain" ? domainErrors : relayErrors;
  const known = Object.hasOwn(errors, code) ? errors[code] : undefined;
  const Class = (known?.retryable ?? retryable) ? RetryableError : FatalError;
  // One line: a second one could pose as this program's own.
  const words = message.replace(/\s+/g, " ");
  return new Class(code, `The ${describeParty(party, host)} refused: ${words}`, {
    details,
    docsPath: docs.replace(/\s+/g, " "),
  });
}

async function readBounded(
  response: Response,
  maxBytes: number,
  host: string,
  party: Party | undefined,
  onBytes?: Exchange["onBytes"],
): Promise<Uint8Array<ArrayBuffer>> {
  const tooLarge = (): FatalError =>
    new FatalError(
      party === "domain" ? "DOMAIN_RESPONSE_TOO_LARGE" : "RELAY_RESPONSE_TOO_LARGE",
      `The ${describeParty(party, host)} sent more than ${maxBytes} bytes, so its answer was dropped. ` +
        "If this happens again, use another one.",
      { details: { host, maxBytes } },
    );
  if (Number(response.headers.get("content-length") ?? 0) > maxBytes) throw tooLarge();
  if (response.body === null) return new Uint8Array();
  const reader = response.body.getReader();
  const chunks: Uint8Array[] = [];
  let size = 0;
  for (;;) {
    const { done, value } = await reader.read();
    if (done) break;
    size += value.byteLength;
    // Counted after decompression, which also stops a compression bomb.
    if (size > maxBytes) {
      reader.cancel().catch(() => {});
      throw tooLarge();
    }
    chunks.push(value);
    onBytes?.(value.byteLength);
  }
  const bytes = new Uint8Array(size);
  let offset = 0;
  for (const chunk of chunks) {
    bytes.set(chunk, offset);
    offset += chunk.byteLength;
  }
  return bytes;
}

function rootMessage(error: Error): string {
  return error.cause instanceof Error && error.cause.message !== "" ? error.cause.message : error.message;
}

/**
 * Parses a relay's or data provider's JSON response.
 *
 * @param url For the error message.
 * @throws FatalError `RELAY_BAD_RESPONSE`, `DOMAIN_BAD_RESPONSE`
 */
export function parseJson(bytes: Uint8Array, url: string, party?: Party): unknown {
  try {
    return readJson(bytes);
  } catch (cause) {
    throw badResponse(url, "it is not JSON, or nested too deep", cause, party);
  }
}

/** Builds the error for a response that no honest server would send. */
export function badResponse(url: string, why: string, cause?: unknown, party?: Party): FatalError {
  const { host } = new URL(url);
  return new FatalError(
    party === "domain" ? "DOMAIN_BAD_RESPONSE" : "RELAY_BAD_RESPONSE",
    `The ${describeParty(party, host)}'s response can't be used: ${why}.`,
    { cause, details: { host } },
  );
}

/**
 * Computes exponential backoff with jitter, from `baseMs` up to `maxMs`.
 *
 * @param failures Consecutive failures, from 1.
 */
export function getJitteredBackoffMs(failures: number, baseMs: number, maxMs: number): number {
  const full = getBackoffMs(failures, baseMs, maxMs);
  return full / 2 + (Math.random() * full) / 2;
}

type RetryOptions = {
  readonly isHopeless?: () => boolean;
  /** Replaces the pause after an error. */
  readonly wait?: (ms: number, error: RetryableError) => Promise<void>;
  readonly logger?: Logger;
};

/** Retries a call on transient errors, up to `attempts` times in all, unless it `isHopeless`. */
export async function withRetries<T>(
  attempts: number,
  signal: AbortSignal | undefined,
  call: () => Promise<T>,
  { isHopeless, wait = (ms) => pause(ms, signal), logger }: RetryOptions = {},
): Promise<T> {
  for (let attempt = 1; ; attempt++) {
    try {
      return await call();
    } catch (error) {
      // "Not found" is a definite response, so an immediate retry wouldn't help.
      const final = !(error instanceof RetryableError) || error.details?.status === 404 || attempt >= attempts;
      if (final || signal?.aborted || isHopeless?.()) throw error;

      logger?.info("request_retried", { attempt, code: error.code, reason: error.message });
      const asked = error.details?.retryAfterMs;
      await wait(Math.max(getJitteredBackoffMs(attempt, 200, 5_000), typeof asked === "number" ? asked : 0), error);
    }
  }
}

/** Converts any thrown value to a Quorate error. */
export function asQuorateError(error: unknown): QuorateError {
  if (error instanceof QuorateError) return error;
  return new FatalError("RELAY_CLIENT_FAILED", `The call failed: ${String(error)}`, { cause: error });
}
