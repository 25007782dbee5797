import { isDiskFull, isQuorateError, type Logger } from "@quorate/core/internal";
import { readBody } from "@quorate/service/internal";
import {
  RELAY_DOCS_PATH,
  type RelayErrorBody,
  type RelayErrorCode,
  relayError,
  relayErrors,
} from "@quorate/wire/internal";
import type { ErrorRequestHandler, Request, RequestHandler, Response } from "express";

/** `Retry-After` seconds by error code. */
const RETRY_AFTER_S: Partial<Record<RelayErrorCode, number>> = {
  RATE_LIMITED: 60,
  TOO_MANY_STREAMS: 15,
  RELAY_BUSY: 2,
  SENDER_QUOTA_EXCEEDED: 600,
  SOURCE_QUOTA_EXCEEDED: 600,
  TOPIC_FULL: 600,
  RELAY_FULL: 300,
};

/** Sends an error in the standard format. The code determines the HTTP status. */
export function sendError(res: Response, code: RelayErrorCode, message: string): void {
  const body: RelayErrorBody = { error: { code, message, docs: RELAY_DOCS_PATH } };
  const retryAfterS = RETRY_AFTER_S[code];
  if (retryAfterS !== undefined && !res.hasHeader("retry-after")) res.set("Retry-After", String(retryAfterS));
  res.status(relayErrors[code].status).set("Cache-Control", "no-store").json(body);
}

/** Responds to an unknown route. */
export const notFound: RequestHandler = (req, res) => {
  sendError(res, "NOT_FOUND", `There is nothing at ${req.path.slice(0, 120)}. The routes are in the documentation.`);
};

/** Responds to a known route with an unsupported method. */
export function methodNotAllowed(allowed: string): RequestHandler {
  return (req, res) => {
    res.set("Allow", allowed);
    sendError(res, "METHOD_NOT_ALLOWED", `${req.method} isn't allowed here. Use ${allowed}.`);
  };
}

/** Converts thrown errors to responses. Unexpected ones are logged, and their message is withheld. */
export function errorHandler(logger: Logger): ErrorRequestHandler {
  return (error: unknown, req, res, _next) => {
    if (res.headersSent) {
      res.destroy();
      return;
    }
    if (isQuorateError(error) && Object.hasOwn(relayErrors, error.code)) {
      return sendError(res, error.code as RelayErrorCode, error.message);
    }
    if (error instanceof URIError || (error as { status?: unknown } | undefined)?.status === 400) {
      return sendError(res, "MALFORMED_URL", "The request's path or framing is malformed.");
    }
    if (isDiskFull(error)) return sendError(res, "RELAY_FULL", "The relay's disk is full. Use other relays.");
    logger.error("request_failed", { method: req.method, path: req.path, error });
    if (isQuorateError(error) && /^(DATABASE|BUCKET)_/.test(error.code))
      return sendError(res, "RELAY_BUSY", "The relay can't reach its storage. Try again, or use other relays.");
    sendError(res, "INTERNAL", "The relay failed. Try again, or use other relays.");
  };
}

/**
 * Reads a JSON body of up to `max` bytes. Only UTF-8 is accepted, per RFC 8259.
 *
 * @throws FatalError `MALFORMED_JSON`, or an error from `readBody`.
 */
export async function readJsonBody(req: Request, res: Response, max: number): Promise<unknown> {
  const body = await readBody(req, res, { most: max, types: ["application/json"] });
  try {
    return JSON.parse(new TextDecoder("utf-8", { fatal: true }).decode(body));
  } catch (cause) {
    throw relayError("MALFORMED_JSON", "The body is not JSON in UTF-8.", cause);
  }
}
