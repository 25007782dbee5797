// What a market's server adds to its relay: the directory, the network file, the proving keys and the web app.
import { randomBytes } from "node:crypto";
import type { RequestListener } from "node:http";
import { setTimeout } from "node:timers/promises";
import { getBackoffMs } from "@quorate/core/internal";
import { DIRECTORY_PATH, getNetworkFile, getRoster, updateSchema } from "@quorate/sdk/internal/directory";
import { createRateLimiter, createSourceResolver, limitCalls } from "@quorate/service/internal";
import express, { type ErrorRequestHandler, type RequestHandler } from "express";
import { readDirectory, readMembership } from "../directory/store.ts";
import { addStatements } from "../directory/sync.ts";
import { type Context, createContext, reloadContext } from "../framework/context.ts";
import { buildNetworkFile, buildWebConfig, loadWeb } from "../network/file.ts";
import { fetchKeyFiles, fetchPhase1, findKeyFolder, listKeyFiles } from "../network/key-files.ts";

export type Site = {
  middleware(relay: RequestListener): RequestListener;
  /** Applies changes to the market's directory. */
  refresh(): Promise<void>;
};

const RELAY_PATHS = /^\/(v1\/|ipfs\/|(health|ready|metrics)\b)/;

/** Per client and minute. */
const LIMITS = { reads: 3_000, updates: 60, keys: 30 };

export async function createSite(typed: Context, trustProxy: number): Promise<Site> {
  // The default network may change while the server runs.
  const context = reloadContext(typed, { network: typed.network().name });
  const { createWebHandler, parseSiteConfig } = await loadWeb();
  let keys: ReadonlyMap<string, string> = new Map();
  let keysOf: string | undefined;
  const updateKeys = async (): Promise<void> => {
    const published = getPublished(context);
    const { relays, verifiers = {} } = published.network().network;
    if (JSON.stringify(verifiers) === keysOf) return;

    await fetchKeyFiles(published, relays);
    keys = await listKeyFiles(published);
    keysOf = JSON.stringify(verifiers);

    // Data providers need the phase 1 to verify the keys. It's large, so the server doesn't wait for it.
    void addPhase1(findKeyFolder(published)).catch(() => {});
  };
  const addPhase1 = async (folder: string | undefined): Promise<void> => {
    for (let attempt = 1; folder !== undefined && folder === findKeyFolder(getPublished(context)); attempt++) {
      const found = await fetchPhase1(context, folder, getPublished(context).network().network.relays);
      keys = await listKeyFiles(getPublished(context));
      if (found !== undefined) return;
      await setTimeout(getBackoffMs(attempt, 60_000, 86_400_000), undefined, { ref: false, signal: context.signal });
    }
  };
  await updateKeys().catch((error: Error) => {
    context.signal.throwIfAborted();
    context.output.warn(`Your server has no proving keys to hand out. ${error.message}`);
  });

  const load = async () => {
    const { config, ...files } = await readFiles(context);
    return { ...files, config: parseSiteConfig(config) };
  };
  let files = await load();
  const reload = async (): Promise<void> => {
    files = await load();
  };

  const app = express().disable("x-powered-by").set("trust proxy", trustProxy);
  app.use(limit(LIMITS.reads));
  app.get([DIRECTORY_PATH, "/network.json"], ({ path }, response) => {
    response.set({ "Cache-Control": "no-store", "Access-Control-Allow-Origin": "*" });
    response.json(path === DIRECTORY_PATH ? files.directory : files.network);
  });
  app.post(DIRECTORY_PATH, limit(LIMITS.updates), express.json({ limit: "64kb" }), async ({ body }, response) => {
    const { data: update } = updateSchema.safeParse(body);
    if (update === undefined) return void response.sendStatus(400);

    await addStatements(context, update);
    await reload();
    response.sendStatus(204);
  });
  app.get("/keys/:name", limit(LIMITS.keys), ({ params }, response) => {
    const file = keys.get(String(params.name));
    if (file === undefined) return void response.sendStatus(404);
    response.sendFile(file, { dotfiles: "allow" });
  });
  app.get("/join/:fingerprint", (_, response) => response.redirect("/"));
  app.use(createWebHandler(() => files.config));
  app.use(hideError);

  return {
    refresh: () => reload().then(updateKeys),
    middleware: (relay) => (request, response) =>
      (RELAY_PATHS.test(request.url ?? "") ? relay : app)(request, response),
  };
}

async function readFiles(context: Context): Promise<Readonly<Record<"directory" | "network" | "config", object>>> {
  const { web = {} } = readMembership(context);
  const published = getPublished(context);

  const config = await buildWebConfig(published, web);
  const network = buildNetworkFile(published.network().network, web.publicRpc);
  return { directory: readDirectory(context), config, network };
}

/** Visitors get the market's founders and keys, whatever the operator has confirmed or proposed. */
function getPublished(context: Context): Context {
  const directory = readDirectory(context);
  const { server } = readMembership(context);
  const { name, network: own } = reloadContext(context).network();

  const { verifiers, verifierAddresses, verificationKeys } = directory.listing ? getNetworkFile(directory) : own;
  const relays = [...new Set([...(server === undefined ? [] : [server]), ...own.relays])];
  const foundingProviders = directory.listing?.isUnconfirmed ? own.foundingProviders : getRoster(directory)?.founders;
  const network = { ...own, verifiers, verifierAddresses, verificationKeys, relays, foundingProviders };

  // The warnings were shown when the server was set up.
  const quiet = { ...context.output, warn: () => {} };
  return { ...createContext(context.options, quiet, context.signal, { name, network }), reader: context.reader };
}

function limit(perMinute: number): RequestHandler {
  const limiter = createRateLimiter(perMinute);
  const getSource = createSourceResolver(randomBytes(32));
  return limitCalls(
    () => limiter,
    getSource,
    (response, message) => response.writeHead(429).end(message),
  );
}

/** Express would send the stack trace. */
const hideError: ErrorRequestHandler = (error: { readonly status?: number }, _request, response, next) => {
  if (response.headersSent) next(error);
  else response.sendStatus(error.status ?? 500);
};
