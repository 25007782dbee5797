import { isDeepStrictEqual } from "node:util";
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
} from "@quorate/core/internal";
import {
  type EnvelopeSigner,
  MAX_PRESENCE_LIFETIME_S,
  type Profile,
  profileSchema,
  type RelayClient,
  signAgentProfile,
  signPresence,
  signProfile,
  signTerms,
} from "@quorate/wire/internal";
import { isAddressEqual } from "viem";
import type { AgentConfig } from "../config/config.ts";
import { applyGasPrice } from "../config/gas-pricing.ts";
import type { LivePrices } from "../config/live-prices.ts";
import type { Policy } from "../config/policy.ts";
import type { PublicStatus } from "./public-status.ts";

/** The heartbeat interval. A heartbeat is valid for three intervals, in local time, which relays use. */
const HEARTBEAT_MS = 600_000;
/** An unchanged profile and terms are sent again after this long, which is two heartbeats before the terms expire. */
const RESEND_S = MAX_PRESENCE_LIFETIME_S - (2 * HEARTBEAT_MS) / 1_000;
const RETRY_MS = 15_000;
/** A relay keeps the newest heartbeat, so one that is about to expire withdraws the last. */
const WITHDRAWAL_S = 30;
const PROFILE_LIFETIME_S = 30 * 86_400;

/**
 * Publishes the provider's profile to relays, then its heartbeat and terms until aborted. This only affects discovery.
 */
export async function publishPresence(
  input: {
    readonly profile: NonNullable<AgentConfig["profile"]>;
    readonly config: Pick<AgentConfig, "provider" | "relays">;
    readonly policy: Policy;
    readonly prices: Pick<LivePrices, "changed" | "gasPrice">;
    readonly status?: Pick<PublicStatus, "current" | "minCommitWindow"> | undefined;
    readonly readProfile?: (() => unknown) | undefined;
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
  let misses = 0;
  let sent: { readonly content: unknown; readonly at: number } | undefined;
  while (!signal.aborted) {
    let waitMs = HEARTBEAT_MS;
    try {
      const now = unixSeconds(clock);
      const draft = { provider: input.config.provider, createdAt: now };
      const status = input.status?.current;
      const terms = getCurrentTerms(input);
      const profile = await resolveProfile(input, now);

      const content = [status, terms, profile.body];
      const isSent =
        sent !== undefined && Math.abs(now - sent.at) < RESEND_S && isDeepStrictEqual(sent.content, content);
      if (!isSent || misses > 0) {
        await relays.putProfile(profile, { signal });
        const statement = { ...draft, expiry: now + MAX_PRESENCE_LIFETIME_S, status, terms };
        const stored = await relays.putTerms(await signTerms(statement, signer, domain), { signal });
        sent = stored.failed.length > 0 ? undefined : { content, at: now };
      }

      const expiry = now + (status?.notReady === undefined ? (3 * HEARTBEAT_MS) / 1_000 : WITHDRAWAL_S);
      const { failed } = await relays.putPresence(await signPresence({ ...draft, expiry }, signer, domain), { signal });

      // A relay that was still starting shouldn't have to wait for the next heartbeat.
      misses = failed.length === 0 ? 0 : misses + 1;
      if (misses > 0) waitMs = getRetryMs(misses);
    } catch (error) {
      if (signal.aborted) return;
      logger.warn("presence_not_shown", { error });
      // Relays refuse an agent's own profile until it's authorized.
      waitMs = isSignedByAgent(input) ? getRetryMs(++misses) : RETRY_MS;
      sent = undefined;
    }
    const before = input.status?.current;
    await input.prices.changed.wait(signal, waitMs);
    // A relay may learn of a new authorization a little later than the agent.
    if (before?.notReady === "authorization" && input.status?.current?.notReady !== "authorization") misses = 0;
    // Relays tell newer terms by their time in seconds.
    await pause(1_000, signal).catch(() => {});
  }
}

function getCurrentTerms({ policy, engines, prices, status }: Parameters<typeof publishPresence>[0]): ProviderTerms {
  const terms = getPublicTerms(policy, engines, prices.gasPrice);
  const leastCommitSeconds = Math.max(terms.windows.leastCommitSeconds, status?.minCommitWindow ?? 0);
  return { ...terms, windows: { ...terms.windows, leastCommitSeconds } };
}

/** The public part of a policy. It doesn't reveal requesters. */
export function getPublicTerms(policy: Policy, engines: Profile["body"]["engines"], gasPrice = 0n): ProviderTerms {
  const tokens = Object.entries(applyGasPrice(policy, gasPrice)).map(([token, { prices, bond, gas }]) => [
    token,
    { prices: clampToMarket(prices), bond: clampToMarket(bond), ...(gas && { gas: clampToMarket(gas) }) },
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

/** A policy may express "unlimited" as a number larger than the market's amounts. */
function clampToMarket<T extends Readonly<Record<string, bigint>>>(amounts: T): T {
  const within = Object.entries(amounts).map(([name, amount]) => [name, isAmount(amount) ? amount : MAX_AMOUNT]);
  return Object.fromEntries(within) as T;
}

/** Converts a policy's prices to the form that a profile shows. */
export function getProfilePrices({ tokens }: Policy): NonNullable<Profile["body"]["prices"]> {
  return Object.entries(tokens).map(([token, { prices }]) => ({ token: token as Address, from: prices.base }));
}

function getRetryMs(misses: number): number {
  return Math.min(RETRY_MS * 2 ** (misses - 1), HEARTBEAT_MS);
}

function isSignedByAgent({ profile, config, signer }: Parameters<typeof publishPresence>[0]): boolean {
  return !("signature" in profile) && !isAddressEqual(signer.address, config.provider);
}

async function resolveProfile(input: Parameters<typeof publishPresence>[0], now: number): Promise<Profile> {
  const { profile, config, policy, signer, domain, engines } = input;
  if ("signature" in profile) {
    // After a key rotation, the stored profile is for the next agent.
    const stored = profileSchema.safeParse(input.readProfile?.()).data;
    return stored?.body.agents?.some((agent) => agent.toLowerCase() === signer.address.toLowerCase())
      ? stored
      : profile;
  }
  const body = { ...profile, agents: [], engines, endpoints: config.relays, prices: getProfilePrices(policy) };
  if (isSignedByAgent(input))
    return signAgentProfile({ provider: config.provider, body, createdAt: now }, signer, domain);
  return signProfile({ body, createdAt: now, expiry: now + PROFILE_LIFETIME_S }, signer, domain);
}
