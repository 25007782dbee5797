import { existsSync } from "node:fs";
import { createServer, type RequestListener, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { FatalError } from "@quorate/core";
import { checkOptions } from "@quorate/core/internal";
import compression from "compression";
import express from "express";
import helmet from "helmet";
import type { SiteConfig } from "../config.ts";
import { getHeaderPolicy } from "./policy.ts";

/** Folder of the built files: any static host can serve it, with a `config.json` put into it. */
export const siteFolder: string = fileURLToPath(new URL("../../site", import.meta.url));

/** Options for {@link startWeb}. */
export type WebOptions = {
  readonly host?: string;
  /** 0 lets the system choose. */
  readonly port: number;
  /** What the app reads as `config.json`. */
  readonly config: SiteConfig;
  /** The built files. Defaults to this package's. */
  readonly folder?: string;
};

/** A running web server. */
export type RunningWeb = {
  readonly url: string;
  stop(): Promise<void>;
};

/**
 * Serves the built app with its configuration and security headers. Pages are URL fragments, so any path that isn't a
 * file gets a 404.
 *
 * @throws FatalError `WEB_NOT_BUILT` when the files are missing, `PORT_IN_USE`.
 */
export async function startWeb(options: WebOptions): Promise<RunningWeb> {
  checkOptions("startWeb", options, { host: true, port: true, config: true, folder: true });
  const { host = "127.0.0.1", port, config, folder = siteFolder } = options;
  const app = createWebHandler(() => config, folder);

  // Guards a public server against slow clients. Browsers send their headers at once.
  const server = createServer(
    { headersTimeout: 10_000, requestTimeout: 30_000, connectionsCheckingInterval: 2_000 },
    app,
  );
  server.maxConnections = 1_024;
  server.setTimeout(30_000, (socket) => socket.destroy());
  limitConnections(server, 128);
  await new Promise<void>((resolve, reject) => {
    server.once("error", (error: NodeJS.ErrnoException) => {
      reject(
        error.code === "EADDRINUSE"
          ? new FatalError("PORT_IN_USE", `Port ${port} of ${host} is taken. Name another one.`, { cause: error })
          : error,
      );
    });
    server.listen(port, host, resolve);
  });
  const { port: bound } = server.address() as AddressInfo;
  return {
    url: `http://${host}:${bound}/`,
    stop: async () => {
      server.closeAllConnections();
      await new Promise<void>((resolve) => server.close(() => resolve()));
    },
  };
}

/**
 * Creates the handler that {@link startWeb} serves.
 *
 * @param getConfig - Called for each request of `config.json`. The security headers follow its first result.
 * @throws FatalError `WEB_NOT_BUILT`
 */
export function createWebHandler(getConfig: () => SiteConfig, folder: string = siteFolder): RequestListener {
  requireBuilt(folder);

  const config = getConfig();
  const app = express();
  app.disable("x-powered-by");
  app.use(
    helmet({
      contentSecurityPolicy: {
        useDefaults: false,
        directives: Object.fromEntries(
          Object.entries(getHeaderPolicy(config)).map(([name, sources]) => [name, [...sources]]),
        ),
      },
      referrerPolicy: { policy: "no-referrer" },
      // The app is served on loopback without TLS too; a host with TLS adds it.
      strictTransportSecurity: false,
      crossOriginEmbedderPolicy: false,
      // It can't name origins, so `frame-ancestors` alone decides once there are any.
      xFrameOptions: !config.frameAncestors?.length && { action: "deny" },
    }),
  );
  app.use(compression());
  app.get("/config.json", (_, response) => {
    response.set("Cache-Control", "no-store").json(getConfig());
  });
  // Safe and wallet apps show the app's name and icon.
  app.get(["/manifest.json", "/favicon.svg"], (_, response, next) => {
    response.set({ "Access-Control-Allow-Origin": "*", "Cross-Origin-Resource-Policy": "cross-origin" });
    next();
  });
  app.use(
    express.static(folder, {
      index: "index.html",
      redirect: false,
      setHeaders(response, path) {
        // Built files have a content hash in their names. The page that refers to them is revalidated each time.
        const isNamedByContent = path.startsWith(join(folder, "assets"));
        response.setHeader("Cache-Control", isNamedByContent ? "public, max-age=31536000, immutable" : "no-cache");
        // Interpreters are stored compressed, and the browser decompresses them.
        if (path.endsWith(".br")) response.setHeader("Content-Encoding", "br");
      },
    }),
  );
  return app;
}

export function requireBuilt(folder: string): void {
  if (!existsSync(join(folder, "index.html"))) {
    throw new FatalError("WEB_NOT_BUILT", `${folder} holds no built web app. Install a packed quorate, which has it.`);
  }
}

/** Limits the concurrent connections from one address, or one IPv6 /48. */
function limitConnections(server: Server, mostOfSource: number): void {
  const open = new Map<string, number>();
  server.on("connection", (socket) => {
    const { remoteAddress = "" } = socket;
    const source = remoteAddress.includes(".") ? remoteAddress : remoteAddress.split(":", 3).join(":");
    const count = open.get(source) ?? 0;
    if (count === mostOfSource) return void socket.destroy();
    open.set(source, count + 1);
    socket.once("close", () => {
      const rest = (open.get(source) ?? 0) - 1;
      if (rest > 0) open.set(source, rest);
      else open.delete(source);
    });
  });
}
