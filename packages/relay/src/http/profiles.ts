import { type Address, type MarketDomain, unixSeconds } from "@quorate/core/internal";
import { createRateLimiter } from "@quorate/service/internal";
import {
  assertFresh,
  MAX_PRESENCE_LIFETIME_S,
  MAX_PROFILE_BYTES,
  MAX_PROFILE_LIFETIME_S,
  type Profile,
  parseWire,
  presenceSchema,
  profileDigest,
  profileSchema,
  relayError,
  routes,
  termsStatementSchema,
  verifyAgentProfile,
  verifyProfile,
} from "@quorate/wire/internal";
import type { Request, Response, Router } from "express";
import { getAddress, isAddressEqual } from "viem";
import type { ProviderPage } from "../profiles.ts";
import type { RelayContext } from "./context.ts";
import { methodNotAllowed, readJsonBody } from "./errors.ts";

/** Per source, so that a stranger can't use up the quota of the operator's RPC endpoint. */
const AGENT_CHECKS_PER_MINUTE = 10;

/** Mounts the profile routes. */
export function mountProfiles(router: Router, context: RelayContext): void {
  const checks = createRateLimiter(AGENT_CHECKS_PER_MINUTE);
  const isByAgent = async (req: Request, profile: Profile, market: MarketDomain): Promise<boolean> => {
    if (!(await verifyAgentProfile(profile, market))) return false;
    if (!checks.spend(context.getSource(req), 1))
      throw relayError("RATE_LIMITED", "Your address sent too many profiles that an agent signed. Slow down.");
    return await context.confirmAgent(profile, market).catch(() => false);
  };

  router
    .route(routes.getProfiles.path)
    .get(async (req, res) => {
      sendPage(res, "profiles", await context.profiles.page(parseAfter(req), unixSeconds(context.clock)));
    })
    .all(methodNotAllowed("GET"));
  router
    .route(routes.getTerms.path)
    .get(async (req, res) => {
      sendPage(res, "terms", await context.profiles.pageOfTerms(parseAfter(req), unixSeconds(context.clock)));
    })
    .all(methodNotAllowed("GET"));

  router
    .route(routes.getProfile.path)
    .get(async (req, res) => {
      const provider = parseAddress(req.params.provider);
      const json = await context.profiles.get(provider, unixSeconds(context.clock));
      if (json === undefined) throw relayError("PROFILE_NOT_FOUND", `This relay has no profile for ${provider}.`);
      if (req.query.signer !== "any" && (await isSignedByAgent(json, context.markets)))
        throw relayError(
          "INVALID_QUERY",
          "An agent signed this profile. Upgrade Quorate to read it, or add signer=any.",
        );
      res.set("Cache-Control", "no-store").type("application/json").send(json);
    })
    .put(async (req, res) => {
      const profile = await readOwn(profileSchema, "The profile", req, res);
      assertFresh(profile, unixSeconds(context.clock), MAX_PROFILE_LIFETIME_S);
      for (const market of context.markets) {
        const isSigned = (await verifyProfile(profile, market)) || (await isByAgent(req, profile, market));
        if (!isSigned) continue;
        const digest = profileDigest(profile, market);
        const isNew = await context.profiles.put(
          profile,
          digest,
          context.getSource(req),
          context.trust.has(profile.provider),
        );
        res.status(isNew ? 201 : 200).json({ stored: isNew });
        return;
      }
      throw relayError(
        "BAD_SIGNATURE",
        `The profile is not signed by ${profile.provider} for a market of this relay. ` +
          "A contract account's agent may sign instead, if this relay can confirm its authorization on the chain.",
      );
    })
    .all(methodNotAllowed("GET, PUT"));

  router
    .route(routes.putPresence.path)
    .put(async (req, res) => {
      const presence = await readOwn(presenceSchema, "The sign of life", req, res);
      const nowS = unixSeconds(context.clock);
      assertFresh(presence, nowS, MAX_PRESENCE_LIFETIME_S);
      await context.profiles.putPresence(presence, context.markets, nowS);
      res.status(200).json({ stored: true });
    })
    .all(methodNotAllowed("PUT"));

  router
    .route(routes.putTerms.path)
    .put(async (req, res) => {
      const terms = await readOwn(termsStatementSchema, "The statement of terms", req, res);
      const nowS = unixSeconds(context.clock);
      assertFresh(terms, nowS, MAX_PRESENCE_LIFETIME_S);
      await context.profiles.putTerms(terms, context.markets, nowS);
      res.status(200).json({ stored: true });
    })
    .all(methodNotAllowed("PUT"));
}

/** @param json A stored profile record. */
async function isSignedByAgent(json: string, markets: readonly MarketDomain[]): Promise<boolean> {
  const profile = profileSchema.parse(JSON.parse(json).profile);
  for (const market of markets) {
    if (await verifyAgentProfile(profile, market)) return !(await verifyProfile(profile, market));
  }
  return false;
}

function parseAfter({ query: { after } }: Request): Address | undefined {
  return after === undefined ? undefined : parseAddress(after);
}

function sendPage(res: Response, name: string, { items, next }: ProviderPage): void {
  const more = next === undefined ? "" : `,"next":"${next.toLowerCase()}"`;
  res
    .set("Cache-Control", "no-store")
    .type("application/json")
    .send(`{"${name}":[${items.join(",")}]${more}}`);
}

/** Reads a body that must be about the provider in the path. */
async function readOwn<T extends { readonly provider: Address }>(
  schema: Parameters<typeof parseWire<T>>[0],
  what: string,
  req: Request,
  res: Response,
): Promise<T> {
  const body = parseWire(schema, await readJsonBody(req, res, MAX_PROFILE_BYTES), "INVALID_PROFILE", what);
  const inPath = parseAddress(req.params.provider);
  if (isAddressEqual(body.provider, inPath)) return body;
  throw relayError("INVALID_PROFILE", `The body is for ${body.provider}, but the path names ${inPath}.`);
}

function parseAddress(value: unknown): Address {
  if (typeof value === "string" && /^0x[0-9a-fA-F]{40}$/.test(value)) return getAddress(value);
  throw relayError("INVALID_QUERY", "A provider is a 20-byte hex address.");
}
