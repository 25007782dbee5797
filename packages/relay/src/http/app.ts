import { createRateLimiter, limitCalls, measure } from "@quorate/service/internal";
import { relayError, routes } from "@quorate/wire/internal";
import express, { type Express, type Request, type RequestHandler, type Response } from "express";
import helmet from "helmet";
import { isAddress, zeroAddress } from "viem";
import { createFullError } from "../admission/capacity.ts";
import type { QuotaUsage } from "../usage.ts";
import { mountBlocks } from "./blocks.ts";
import type { RelayContext } from "./context.ts";
import { errorHandler, methodNotAllowed, notFound, sendError } from "./errors.ts";
import { mountMessages } from "./messages.ts";
import { mountProfiles } from "./profiles.ts";

/**
 * Creates a relay's HTTP API.
 *
 * @param getProblem Returns a reason if the relay can't accept anything right now.
 */
export function createApp(context: RelayContext, getProblem: () => "closing" | "away" | "full" | undefined): Express {
  const app = express();
  app.disable("x-powered-by");
  app.set("etag", false);
  app.set("query parser", "simple");
  app.set("case sensitive routing", true);
  app.set("trust proxy", context.config.trustProxy);

  // HSTS applies to a whole host, so it's the operator's decision.
  app.use(helmet({ crossOriginResourcePolicy: { policy: "cross-origin" }, strictTransportSecurity: false }));
  app.use(crossOrigin);
  app.use(measure(context.metrics.request));
  app.use(limitRates(context));

  app
    .route(routes.getHealth.path)
    .get((_req, res) => void res.set("Cache-Control", "no-store").json({ ok: true }))
    .all(methodNotAllowed("GET"));
  app
    .route(routes.getReady.path)
    .get(async (_req, res) => {
      const problem = getProblem();
      if (problem === "closing") throw relayError("RELAY_BUSY", "The relay is shutting down.");
      if (problem === "away") throw relayError("RELAY_BUSY", "The relay can't reach its storage.");
      if (problem === "full") throw relayError("RELAY_FULL", "The relay's disk is full. Use other relays.");
      await assertRoom(context);
      res.set("Cache-Control", "no-store").json({ ok: true });
    })
    .all(methodNotAllowed("GET"));
  app
    .route(routes.getMetrics.path)
    .get(async (_req, res) => {
      const text = await context.metrics.text();
      res.set({ "Cache-Control": "no-store", "Content-Type": context.metrics.contentType }).send(text);
    })
    .all(methodNotAllowed("GET"));
  app
    .route(routes.getInfo.path)
    .get(async (req, res) => {
      const { name, limits } = context.config;
      const markets = context.markets.map(({ chainId, market }) => ({ chainId, market: market.toLowerCase() }));
      // The rest is of use during an outage too.
      const usage = await readOwnUsage(req, context).catch(() => undefined);
      res.set("Cache-Control", "no-store").json({ name, version: context.version, markets, limits, usage });
    })
    .all(methodNotAllowed("GET"));
  mountMessages(app, context);
  mountProfiles(app, context);
  mountBlocks(app, context);

  app.use(notFound);
  app.use(errorHandler(context.logger));
  return app;
}

/** @throws RetryableError `RELAY_FULL` if nobody can start a job. */
async function assertRoom({ isShared, trust, readUsage }: RelayContext): Promise<void> {
  // A load balancer would drop every process at once, and with them the votes and results that still fit.
  if (isShared) return;

  const usage = await readUsage({ isTrusted: trust.hasAny() });
  const usedUp = Object.keys(usage).find((name) => usage[name] === 1);
  if (usedUp !== undefined) throw createFullError(usedUp);
}

/** Reads the quotas of the caller's address, and of the account that it names. Undefined unless it asks for them. */
async function readOwnUsage(req: Request, context: RelayContext): Promise<QuotaUsage | undefined> {
  const { sender } = req.query;
  if (typeof sender !== "string" || !isAddress(sender, { strict: false })) return undefined;

  const isTrusted = await context.trust.isTrusted(sender);
  const named = sender === zeroAddress ? undefined : sender.toLowerCase();
  return await context.readUsage({ isTrusted, sender: named, source: context.getSource(req) });
}

/** Allows any origin, since nothing here relies on cookies or the caller's identity. */
const crossOrigin: RequestHandler = (req, res, next) => {
  res.set({
    "Access-Control-Allow-Origin": "*",
    "Access-Control-Expose-Headers": "Date, ETag, Retry-After, Content-Length, X-Ipfs-Path, X-Ipfs-Roots",
  });
  if (req.method !== "OPTIONS") return next();
  res.set({
    "Access-Control-Allow-Methods": "GET, HEAD, POST, PUT, OPTIONS",
    "Access-Control-Allow-Headers": "Content-Type, Accept, Last-Event-ID, If-None-Match",
    "Access-Control-Max-Age": "86400",
  });
  res.status(204).end();
};

/** Per-source, per-minute limits for writes, uploads and reads. */
function limitRates({ config, getSource: sourceOf }: RelayContext): RequestHandler {
  const writes = createRateLimiter(config.limits.writesPerMinute);
  const uploads = createRateLimiter(config.limits.uploadsPerMinute);
  const reads = createRateLimiter(config.limits.readsPerMinute);

  return limitCalls(
    ({ method, url }) => {
      if (method === "GET" || method === "HEAD") return reads;
      return url?.startsWith("/ipfs/") ? uploads : writes;
    },
    sourceOf,
    (res, message) => sendError(res as Response, "RATE_LIMITED", message),
  );
}
