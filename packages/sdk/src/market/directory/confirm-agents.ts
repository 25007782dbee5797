// A contract account can't sign a profile, so its agent does. Only the chain says whose agent a key is.
import { pause } from "@quorate/core/internal";
import type { Profile } from "@quorate/wire/internal";
import { type Address, isAddressEqual } from "viem";
import { getAuthorization } from "../../chain/actions/get-authorization.ts";
import type { MarketClient } from "../../chain/clients/market-client.ts";
import { getBlockHead } from "../../chain/reading/head.ts";
import { shareRead } from "../../chain/reading/share-read.ts";
import { isContractAccount } from "../../chain/wallets/is-contract-account.ts";

/** Anyone can claim to be an agent, and each claim takes RPC calls to check. */
const MAX_STRANGERS = 16;
const MAX_TOKENS = 4;

/** A revoked agent stops counting after this long. */
const MAX_AGE_MS = 60_000;

/** The other providers' profiles shouldn't wait longer for an endpoint that hangs. */
const STRANGER_TIMEOUT_MS = 3_000;

/** A founder also has to be seen over a slow link. */
const FOUNDER_TIMEOUT_MS = 15_000;

/**
 * Of profiles that pass `verifyAgentProfile`, selects those whose provider is a contract account that authorizes the
 * agent now, for a token in the profile. What the chain doesn't confirm in time is left out.
 *
 * @param founders They're checked however many strangers there are.
 */
export async function confirmAgents(
  client: MarketClient,
  profiles: readonly Profile[],
  founders: readonly { readonly provider: Address }[] = [],
): Promise<readonly Profile[]> {
  const unique = [...new Map(profiles.map((profile) => [profile.provider.toLowerCase(), profile])).values()];
  const isFounder = (profile: Profile): boolean =>
    founders.some(({ provider }) => isAddressEqual(provider, profile.provider));
  const strangers = unique.filter((profile) => !isFounder(profile)).slice(0, MAX_STRANGERS);
  const claims = [...unique.filter(isFounder), ...strangers];

  const answered = new AbortController();
  const verdicts = await Promise.all(
    claims.map((profile) => {
      const timeout = pause(isFounder(profile) ? FOUNDER_TIMEOUT_MS : STRANGER_TIMEOUT_MS, answered.signal);
      return Promise.race([isAuthorized(client, profile), timeout]).catch(() => false);
    }),
  );
  answered.abort();
  return claims.filter((_, index) => verdicts[index] === true);
}

function isAuthorized(client: MarketClient, { provider, body }: Profile): Promise<boolean> {
  const agent = body.agents[0] as Address;
  const tokens = (body.prices ?? []).slice(0, MAX_TOKENS).map(({ token }) => token);

  return shareRead(client, ["agent", provider, agent, ...tokens].join(), MAX_AGE_MS, async () => {
    // An account with a key signs its own profile, and no agent may replace that.
    if (!(await isContractAccount(client.public, provider))) return false;

    const found = await Promise.all(tokens.map((token) => getAuthorization(client, { provider, agent, token })));
    // Read last, since a revocation sets `validUntil` to its own block's time.
    const { timestamp } = await getBlockHead(client);
    return found.some(({ validUntil }) => validUntil > timestamp);
  });
}
