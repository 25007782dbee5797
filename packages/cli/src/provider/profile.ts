import type { Policy } from "@quorate/agent/internal";
import type { Address } from "@quorate/core/internal";
import { engines } from "@quorate/sandbox/internal";
import { encodeProfile, parseWire, profileSchema, signProfile } from "@quorate/wire/internal";
import { zeroAddress } from "viem";
import * as z from "zod";
import type { Context } from "../framework/context.ts";
import { loadAgent } from "./agent-config.ts";

const PROFILE_LIFETIME_S = 180 * 86_400;

/** The parts of a profile that the provider chooses. */
export type ProfileFields = { readonly name: string; readonly url?: string | undefined };

const fieldsSchema = z.strictObject({ name: z.string().min(1).max(80), url: z.string().optional() });

/** The name and site in `provider.json`, which has them unsigned for a Safe. */
export function findProfileFields(kept: unknown): ProfileFields | undefined {
  return profileSchema.safeParse(kept).data?.body ?? fieldsSchema.safeParse(kept).data;
}

/**
 * What `provider.json` stores for a Safe, whose agent signs the profile.
 *
 * @throws FatalError `INVALID_PROFILE`
 */
export function createUnsignedProfile({ name, url }: ProfileFields): ProfileFields {
  const body = { name, url, agents: [], engines: [], endpoints: [] };
  const sample = { provider: zeroAddress, body, createdAt: 1, expiry: 2, signature: `0x${"1".repeat(128)}1b` };
  parseWire(profileSchema, sample, "INVALID_PROFILE", "The profile");
  return { name, url };
}

/** Signs the profile that relays publish, in the form that `provider.json` stores. */
export async function createSignedProfile(
  context: Context,
  { name, url }: ProfileFields,
  agent: Address,
  policy: Policy,
): Promise<unknown> {
  const { chainId, market, relays } = context.network().network;
  const { getProfilePrices } = await loadAgent();
  const createdAt = Math.floor(Date.now() / 1_000);
  const site = url === undefined ? {} : { url };
  const body = { name, ...site, agents: [agent], engines, endpoints: relays, prices: getProfilePrices(policy) };
  const draft = { body, createdAt, expiry: createdAt + PROFILE_LIFETIME_S };
  return encodeProfile(await signProfile(draft, await context.messageSigner(), { chainId, market }));
}

/**
 * Returns the fields to re-sign if a profile's name, prices or engines changed or half its lifetime has passed.
 *
 * @param kept - From `provider.json`. A provider without a profile has chosen not to publish one.
 * @param name - A newly requested name, if any.
 */
export async function getProfileUpdate(
  kept: unknown,
  name: string | undefined,
  policy: Policy,
): Promise<ProfileFields | undefined> {
  const { data } = profileSchema.safeParse(kept);
  if (data === undefined) return undefined;
  const { getProfilePrices } = await loadAgent();
  const { body, expiry } = data;
  const shown = new Map(body.prices?.map(({ token, from }) => [token.toLowerCase(), from]));
  const isRight =
    (name === undefined || name === body.name) &&
    getProfilePrices(policy).every(({ token, from }) => shown.get(token.toLowerCase()) === from) &&
    engines.every((own) => body.engines?.some((each) => each.name === own.name && each.version === own.version)) &&
    expiry - Date.now() / 1_000 > PROFILE_LIFETIME_S / 2;
  return isRight ? undefined : { name: name ?? body.name, url: body.url };
}
