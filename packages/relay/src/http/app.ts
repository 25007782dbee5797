import { createRateLimiter, limitCalls, measure } from "@quorate/service";
import { relayError, routes } from "@quorate/wire";
import express, { type Express, type RequestHandler, type Response } from "express";
import helmet from "helmet";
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
    .get((_req, res) => {
      const problem = getProblem();
      if (problem === "closing") throw relayError("RELAY_BUSY", "The relay is shutting down.");
      if (problem === "away") throw relayError("RELAY_BUSY", "The relay can't reach its storage.");
      if (problem === "full") throw relayError("RELAY_FULL", "The relay's disk is full. Use other relays.");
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
    .get((_req, res) => {
      const { name, limits } = context.config;
      const markets = context.markets.map(({ chainId, market }) => ({ chainId, market: market.toLowerCase() }));
      res.set("Cache-Control", "no-store").json({ name, version: context.version, markets, limits });
    })
    .all(methodNotAllowed("GET"));
  mountMessages(app, context);
  mountProfiles(app, context);
  mountBlocks(app, context);

  app.use(notFound);
  app.use(errorHandler(context.logger));
  return app;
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
