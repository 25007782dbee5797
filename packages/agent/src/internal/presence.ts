import {
  type Address,
  type Clock,
  isAmount,
  type Logger,
  MAX_AMOUNT,
  type MarketDomain,
  type ProviderTerms,
  pause,
  unixSeconds,
} from "@quorate/core";
import {
  type EnvelopeSigner,
  type Profile,
  type RelayClient,
  signPresence,
  signProfile,
  signTerms,
} from "@quorate/wire";
import type { AgentConfig } from "./config.ts";
import type { Policy } from "./policy.ts";

/** A sign of life is given this often and counts three times as long. Local time: relays live by it. */
const HEARTBEAT_MS = 600_000;
const RETRY_MS = 15_000;
const PROFILE_LIFETIME_S = 30 * 86_400;

/**
 * Shows the provider on relays: its profile, and a sign of life with its terms again and again. Nothing depends on it
 * but being found.
 *
 * @param input Profile or what to sign, ports.
 * @param signal Ends it.
 */
export async function publishPresence(
  input: {
    readonly profile: NonNullable<AgentConfig["profile"]>;
    readonly config: Pick<AgentConfig, "provider" | "relays">;
    readonly policy: Policy;
    readonly engines: Profile["body"]["engines"];
    readonly signer: EnvelopeSigner;
    readonly domain: MarketDomain;
    readonly relays: RelayClient;
    readonly clock: Clock;
    readonly logger: Logger;
  },
  signal: AbortSignal,
): Promise<void> {
  const { relays, logger, signer, domain, clock } = input;
  while (!signal.aborted) {
    let waitMs = HEARTBEAT_MS;
    try {
      const now = unixSeconds(clock);
      await relays.putProfile(await resolveProfile(input, now), { signal });
      const expiry = now + Math.ceil((3 * HEARTBEAT_MS) / 1000);
      const draft = { provider: input.config.provider, createdAt: now, expiry };
      await relays.putPresence(await signPresence(draft, signer, domain), { signal });
      const terms = getPublicTerms(input.policy, input.engines);
      await relays.putTerms?.(await signTerms({ ...draft, terms }, signer, domain), { signal });
    } catch (error) {
      if (signal.aborted) return;
      logger.warn("presence_not_shown", { error });
      waitMs = RETRY_MS;
    }
    await pause(waitMs, signal).catch(() => {});
  }
}

/**
 * What a policy says to everybody: nothing of whom the provider works for, or with.
 *
 * @param policy What is taken.
 * @param engines Engines that the sandbox has.
 */
export function getPublicTerms(policy: Policy, engines: Profile["body"]["engines"]): ProviderTerms {
  const tokens = Object.entries(policy.tokens).map(([token, { prices, bond }]) => [
    token,
    { prices: clampToMarket(prices), bond: clampToMarket(bond) },
  ]);
  const { leastCalloutBps, windows, limits } = policy;
  const isOffered = ({ name, version }: (typeof engines)[number]): boolean =>
    policy.engines?.some((engine) => engine.name === name && engine.version === version) ?? true;
  return {
    tokens: Object.fromEntries(tokens) as ProviderTerms["tokens"],
    leastCalloutBps,
    windows,
    engines: engines.filter(isOffered),
    limits,
  };
}

/** A policy may write "any" as a number beyond every amount of the market. */
function clampToMarket<T extends Readonly<Record<string, bigint>>>(amounts: T): T {
  const within = Object.entries(amounts).map(([name, amount]) => [name, isAmount(amount) ? amount : MAX_AMOUNT]);
  return Object.fromEntries(within) as T;
}

/**
 * Prices as a profile shows them.
 *
 * @param policy What is asked.
 */
export function getProfilePrices({ tokens }: Policy): NonNullable<Profile["body"]["prices"]> {
  return Object.entries(tokens).map(([token, { prices }]) => ({ token: token as Address, from: prices.base }));
}

async function resolveProfile(input: Parameters<typeof publishPresence>[0], now: number): Promise<Profile> {
  const { profile, config, policy, signer, domain, engines } = input;
  if ("signature" in profile) return profile;
  const body = { ...profile, agents: [], engines, endpoints: config.relays, prices: getProfilePrices(policy) };
  return signProfile({ body, createdAt: now, expiry: now + PROFILE_LIFETIME_S }, signer, domain);
}
