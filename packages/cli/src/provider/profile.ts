import type { Policy } from "@quorate/agent";
import type { Address } from "@quorate/core";
import { engines } from "@quorate/sandbox";
import { encodeProfile, profileSchema, signProfile } from "@quorate/wire";
import type { Context } from "../context.ts";
import { loadAgent } from "./agent-config.ts";

/** How long a signed profile is shown, seconds. */
const PROFILE_S = 180 * 86_400;

/** What a profile says that its provider chose. */
export type ProfileWords = { readonly name: string; readonly url?: string | undefined };

/**
 * Signs what relays show of a provider.
 *
 * @param context - Of the command, which opens the provider's key.
 * @param words - Name, and the site that proves it.
 * @param agent - Key that signs for the provider.
 * @param policy - Whose prices are shown.
 * @returns As `provider.json` keeps it.
 */
export async function signedProfile(
  context: Context,
  { name, url }: ProfileWords,
  agent: Address,
  policy: Policy,
): Promise<unknown> {
  const { chainId, market, relays } = context.network().network;
  const { pricesOf } = await loadAgent();
  const createdAt = Math.floor(Date.now() / 1_000);
  const site = url === undefined ? {} : { url };
  const body = { name, ...site, agents: [agent], engines, endpoints: relays, prices: pricesOf(policy) };
  const draft = { body, createdAt, expiry: createdAt + PROFILE_S };
  return encodeProfile(await signProfile(draft, await context.account(), { chainId, market }));
}

/**
 * What a profile has to say when it is signed anew: it is for another name, other prices or the engines of an earlier version, or half of its time is over.
 *
 * @param kept - As `provider.json` has it; a provider without one shows none on purpose.
 * @param name - That was asked for, if any.
 * @param policy - Whose prices are right.
 * @returns Undefined while it is right as it is.
 */
export async function staleProfile(
  kept: unknown,
  name: string | undefined,
  policy: Policy,
): Promise<ProfileWords | undefined> {
  const { data } = profileSchema.safeParse(kept);
  if (data === undefined) return undefined;
  const { pricesOf } = await loadAgent();
  const { body, expiry } = data;
  const shown = new Map(body.prices?.map(({ token, from }) => [token.toLowerCase(), from]));
  const isRight =
    (name === undefined || name === body.name) &&
    pricesOf(policy).every(({ token, from }) => shown.get(token.toLowerCase()) === from) &&
    engines.every((own) => body.engines?.some((each) => each.name === own.name && each.version === own.version)) &&
    expiry - Date.now() / 1_000 > PROFILE_S / 2;
  return isRight ? undefined : { name: name ?? body.name, url: body.url };
}
