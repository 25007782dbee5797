import { randomBytes } from "node:crypto";
import { isDiskFull, isQuorateError, type Logger } from "@quorate/core/internal";
import {
  type Call,
  createConcurrencyLimiter,
  createRateLimiter,
  createSourceResolver,
  type ListeningServer,
  limitCalls,
  listenHttp,
  measure,
  readBody,
} from "@quorate/service/internal";
import {
  DOMAIN_DOCS_PATH,
  type DomainErrorCode,
  type DomainInfo,
  domainError,
  domainErrors,
  domainInfoSchema,
  domainRoutes,
  type KeyExpiry,
  type KeyRequest,
  keyExpirySchema,
  keyRequestSchema,
  MAX_DOMAIN_BODY_BYTES,
  type QuestionMessage,
  questionMessageSchema,
  type SealedReply,
  type SignedQuestionKey,
  type SignedQuote,
  type SubjectAction,
  type SubjectMessage,
  signedQuestionKeySchema,
  signedQuoteSchema,
  subjectMessageSchema,
} from "@quorate/wire/internal";
import express, {
  type ErrorRequestHandler,
  type Express,
  type Request,
  type RequestHandler,
  type Response,
} from "express";
import helmet from "helmet";
import * as z from "zod";
import type { DomainConfig } from "../config.ts";

/** The handlers behind the HTTP API. */
export type HttpPorts = {
  readonly config: Pick<DomainConfig, "trustProxy" | "limits" | "refusalMs">;
  info(): DomainInfo;
  key(request: KeyRequest, source: string): Promise<SignedQuestionKey>;
  expireKey(request: KeyExpiry): void;
  question(message: QuestionMessage): Promise<SignedQuote>;
  subject(action: SubjectAction, message: SubjectMessage): Promise<SealedReply>;
  readonly consentPage?: RequestHandler | undefined;
  readonly logger: Logger;
  /** Receives each request's route pattern and duration, for metrics. */
  readonly onRequest?: ((route: string, status: number, seconds: number) => void) | undefined;
};

/** The error code of every refusal. */
const REFUSED: DomainErrorCode = "CANNOT_ANSWER";

/** Incomplete request bodies allowed per address. */
const MAX_PENDING_BODIES = 16;

/** `Retry-After` seconds by error code. */
const RETRY_AFTER_S: Partial<Record<DomainErrorCode, number>> = {
  RATE_LIMITED: 60,
  TOO_MANY_KEYS: 600,
  DOMAIN_BUSY: 5,
};

/** Creates a data provider's HTTP API. */
export function createDomainApp(ports: HttpPorts): Express {
  const { config, logger } = ports;
  // Client pseudonyms change with each restart.
  const sourceOf = createSourceResolver(randomBytes(32));
  const app = express();
  app.disable("x-powered-by");
  app.set("etag", false);
  app.set("query parser", "simple");
  app.set("case sensitive routing", true);
  app.set("trust proxy", config.trustProxy);
  // HSTS applies to a whole host, so it's the operator's decision.
  app.use(helmet({ crossOriginResourcePolicy: { policy: "cross-origin" }, strictTransportSecurity: false }));
  app.use(measure((route, status, seconds) => ports.onRequest?.(route, status, seconds)));
  // The page relies on cookies, so it comes before other origins are allowed.
  if (ports.consentPage !== undefined) app.use(ports.consentPage);
  app.use(crossOrigin);
  app.use(limitRates(config.limits, sourceOf));

  const { connections, concurrentRequests } = config.limits;
  // Legitimate bodies are small and arrive immediately.
  const bodies = createConcurrencyLimiter({ most: connections, mostOfSource: MAX_PENDING_BODIES });
  const places = createConcurrencyLimiter({ most: concurrentRequests, mostOfSource: concurrentRequests / 4 });
  const refusals = createRefusals(config.refusalMs);
  const post = <T>(
    path: string,
    schema: z.ZodType<T>,
    handle: (message: T, req: Request) => Promise<unknown>,
  ): void => {
    app
      .route(path)
      .post(async (req, res) => {
        const source = sourceOf(req);
        const finish = bodies.take(source);
        if (finish === undefined)
          throw domainError("RATE_LIMITED", "Too many of your requests are incomplete. Finish them first.");
        const body = await readBody(req, res, { most: MAX_DOMAIN_BODY_BYTES, types: ["application/json"] }).finally(
          finish,
        );
        const arrivedAt = performance.now();
        // The slot is only held during the work, so slow senders and delayed refusals don't block others.
        const leave = places.take(source);
        if (leave === undefined) throw domainError("DOMAIN_BUSY", "The data provider is busy. Try again later.");
        let answer: unknown;
        try {
          answer = await handle(parseBody(schema, body), req);
        } catch (error) {
          leave();
          if (isQuorateError(error, REFUSED)) await refusals.wait(arrivedAt);
          throw error;
        }
        leave();
        res.set("Cache-Control", "no-store").json(answer);
      })
      .all(methodNotAllowed("POST"));
  };

  app
    .route(domainRoutes.getInfo.path)
    .get((_req, res) => void res.set("Cache-Control", "no-store").json(z.encode(domainInfoSchema, ports.info())))
    .all(methodNotAllowed("GET"));
  post(domainRoutes.postKey.path, keyRequestSchema, async (request, req) =>
    z.encode(signedQuestionKeySchema, await ports.key(request, sourceOf(req))),
  );
  post(domainRoutes.postKeyExpiry.path, keyExpirySchema, async (request) => {
    ports.expireKey(request);
    return {};
  });
  post(domainRoutes.postQuestion.path, questionMessageSchema, async (message) =>
    z.encode(signedQuoteSchema, await ports.question(message)),
  );
  for (const [action, { path }] of [
    ["enrol", domainRoutes.postEnrol],
    ["records", domainRoutes.postRecords],
    ["audit", domainRoutes.postAudit],
  ] as const)
    post(path, subjectMessageSchema, (message) => ports.subject(action, message));

  app.use(notFound);
  app.use(errorHandler(logger));
  return app;
}

/**
 * Delays refusals to a multiple of a fixed time, which closes a timing side channel: a missing record is detected
 * faster than an expired one.
 */
function createRefusals(quantumMs: number): { wait(arrivedAt: number): Promise<void> } {
  return {
    async wait(arrivedAt) {
      if (quantumMs === 0) return;
      const elapsed = performance.now() - arrivedAt;
      const restMs = Math.ceil(elapsed / quantumMs) * quantumMs - elapsed;
      await new Promise((resolve) => setTimeout(resolve, restMs));
    },
  };
}

function parseBody<T>(schema: z.ZodType<T>, body: Buffer): T {
  let json: unknown;
  try {
    json = JSON.parse(new TextDecoder("utf-8", { fatal: true }).decode(body));
  } catch (cause) {
    throw domainError("MALFORMED_JSON", "The body is not JSON in UTF-8.", cause);
  }
  const parsed = schema.safeParse(json);
  if (parsed.success) return parsed.data;
  const issues = parsed.error.issues.slice(0, 5).map(({ path, message }) => `${path.join(".")}: ${message}`);
  throw domainError("INVALID_MESSAGE", `The message does not have the expected shape: ${issues.join("; ")}.`);
}

/** Allows any origin, since nothing here relies on cookies or the caller's identity. */
const crossOrigin: RequestHandler = (req, res, next) => {
  res.set({ "Access-Control-Allow-Origin": "*", "Access-Control-Expose-Headers": "Date, Retry-After, Content-Length" });
  if (req.method !== "OPTIONS") return next();
  res.set({
    "Access-Control-Allow-Methods": "GET, HEAD, POST, OPTIONS",
    "Access-Control-Allow-Headers": "Content-Type, Accept",
    "Access-Control-Max-Age": "86400",
  });
  res.status(204).end();
};

function limitRates(limits: DomainConfig["limits"], sourceOf: (req: Call) => string): RequestHandler {
  const [writes, reads] = [createRateLimiter(limits.writesPerMinute), createRateLimiter(limits.readsPerMinute)];
  return limitCalls(
    ({ method }) => (method === "GET" || method === "HEAD" ? reads : writes),
    sourceOf,
    (res, message) => sendError(res as Response, "RATE_LIMITED", message),
  );
}

function sendError(res: Response, code: DomainErrorCode, message: string): void {
  const retryAfterS = RETRY_AFTER_S[code];
  if (retryAfterS !== undefined && !res.hasHeader("retry-after")) res.set("Retry-After", String(retryAfterS));
  res
    .status(domainErrors[code].status)
    .set("Cache-Control", "no-store")
    .json({ error: { code, message, docs: DOMAIN_DOCS_PATH } });
}

const notFound: RequestHandler = (req, res) => {
  sendError(res, "NOT_FOUND", `There is nothing at ${req.path.slice(0, 120)}. The routes are in the documentation.`);
};

function methodNotAllowed(allowed: string): RequestHandler {
  return (req, res) => {
    res.set("Allow", allowed);
    sendError(res, "METHOD_NOT_ALLOWED", `${req.method} isn't allowed here. Use ${allowed}.`);
  };
}

function errorHandler(logger: Logger): ErrorRequestHandler {
  return (error: unknown, req, res, _next) => {
    if (res.headersSent) {
      res.destroy();
      return;
    }
    if (isQuorateError(error) && Object.hasOwn(domainErrors, error.code))
      return sendError(res, error.code as DomainErrorCode, error.message);
    if (error instanceof URIError || (error as { status?: unknown } | undefined)?.status === 400)
      return sendError(res, "MALFORMED_URL", "The request's path or framing is malformed.");
    logger.error("request_failed", { method: req.method, path: req.path, error });
    if (isDiskFull(error)) return sendError(res, "DOMAIN_BUSY", "The agent can't save anything now. Try again later.");
    sendError(res, "INTERNAL", "The agent failed. Try again.");
  };
}

/**
 * Starts an HTTP server for the app.
 *
 * @throws FatalError `PORT_IN_USE`, `CANNOT_LISTEN`.
 */
export function listen(
  app: Express,
  { listen: address, limits, trustProxy }: Pick<DomainConfig, "listen" | "limits" | "trustProxy">,
): Promise<ListeningServer> {
  const { connections, connectionsPerSource } = limits;
  return listenHttp(app, {
    ...address,
    connections,
    ...(trustProxy === 0 ? { connectionsPerSource } : {}),
    docsPath: DOMAIN_DOCS_PATH,
  });
}
