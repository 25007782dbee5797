// A provider's agent keys, and the limits that carry over when one is replaced or changed.
import type { Address } from "@quorate/core/internal";
import type { MarketClient } from "@quorate/sdk";
import { getAgentReserve, getAuthorization } from "@quorate/sdk/internal/actions";
import { profileSchema } from "@quorate/wire/internal";
import { formatUnits, isAddressEqual } from "viem";
import { listKeyNames, readKeyAddress } from "../account/key-files.ts";
import type { Token } from "../chain/token.ts";
import type { Limits } from "../server/funding.ts";
import { dataFolder, loadAgent } from "./agent-config.ts";
import { type ProviderSettings, readProvider } from "./settings.ts";

/** Names the key files of the provider's current and former agents. */
export async function listAgentKeys(home: string): Promise<readonly string[]> {
  const { agentKey, formerAgents = [] } = readProvider(home);
  // The settings may lack a rotation, but the journal knows who sent its transactions.
  const agents = [...formerAgents, ...(await loadAgent()).readAgentAddresses(dataFolder(home))];

  const former = listKeyNames(home).filter((name) => {
    const address = findKeyAddress(home, name);
    return address !== undefined && agents.some((agent) => isAddressEqual(agent, address));
  });
  return [...new Set([agentKey, ...former])];
}

/** The former agents once `agent` has taken over, oldest first. The replaced key's file may be lost. */
export function listFormerAgents(
  home: string,
  known: ProviderSettings,
  agent: Address,
): readonly Address[] | undefined {
  const replaced =
    profileSchema.safeParse(known.profile).data?.body.agents?.[0] ?? findKeyAddress(home, known.agentKey);
  if (replaced === undefined || isAddressEqual(replaced, agent)) return known.formerAgents;
  return [...(known.formerAgents ?? []), replaced];
}

/** The limits that a new agent key takes over. Revoking a key erases all but its reserve. */
export async function readInheritedLimits(
  reader: MarketClient,
  { provider, formerAgents = [] }: ProviderSettings,
  token: Address,
): Promise<Partial<Limits>> {
  for (const agent of [...formerAgents].reverse()) {
    const { maxBondPerSeat, minCommitWindow, validUntil } = await getAuthorization(reader, { provider, agent, token });
    if (validUntil === 0) continue;

    const reserve = await getAgentReserve(reader, { provider, agent, token });
    return maxBondPerSeat === 0n ? { reserve } : { reserve, maxBondPerSeat, minCommitWindow };
  }
  return {};
}

/**
 * The command that lowers a key's highest bond, unless it's low enough. It repeats the key's other limits, which
 * `agent add` would reset to its defaults.
 */
export async function getLowerLimitCommand(
  reader: MarketClient,
  key: { readonly provider: Address; readonly agent: Address },
  token: Token,
  maxBond: bigint,
): Promise<string | undefined> {
  const limits = await getAuthorization(reader, { ...key, token: token.address });
  const { timestamp } = await reader.public.getBlock();
  const days = Math.ceil((limits.validUntil - Number(timestamp)) / 86_400);
  if (limits.maxBondPerSeat <= maxBond || days <= 0) return undefined;

  const kept = `--min-window ${limits.minCommitWindow}s --valid ${days}d --token ${token.address}`;
  return `provider agent add --max-bond ${formatUnits(maxBond, token.decimals)} ${kept}`;
}

function findKeyAddress(home: string, name: string): Address | undefined {
  try {
    return readKeyAddress(home, name);
  } catch {
    // A lost or damaged key file is a reason to rotate.
    return undefined;
  }
}
