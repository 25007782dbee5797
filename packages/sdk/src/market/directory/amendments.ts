// A listed market's network file is its deployment, followed by the amendments that its founders have adopted.
import { TEST_CHAINS } from "@quorate/chain/internal";
import type { Hex } from "@quorate/core/internal";
import { isAddressEqual } from "viem";
import type { MarketClient } from "../../chain/clients/market-client.ts";
import { getSharedSettings, type NetworkFile, parseNetworkFile } from "../../chain/clients/network.ts";
import { addNewerKeys } from "../../queries/replaced-verifier.ts";
import { readJsonDocument, toDocument } from "./contract.ts";
import { testVerifierHashes } from "./generated/builds.ts";

/** The document that turns one network file into another. Verification keys are large, so it only has the new ones. */
export function toAmendment(before: NetworkFile, after: NetworkFile): Hex {
  const added = Object.entries(after.verificationKeys ?? {}).filter(([hash]) => !before.verificationKeys?.[hash]);
  return toDocument({ version: 1, ...getListedSettings(after), verificationKeys: Object.fromEntries(added) });
}

/** Leaves out what each member or the roster decides: endpoints, relays and founders. */
export function getListedSettings(network: NetworkFile): NetworkFile {
  return getSharedSettings({ ...network, relays: [], foundingProviders: undefined });
}

export async function applyAmendments(
  client: Pick<MarketClient, "public">,
  first: NetworkFile,
  ids: readonly Hex[],
): Promise<NetworkFile> {
  let network = first;
  for (const id of ids) {
    const amended = amend(network, await readJsonDocument(client, id));
    if (await hasUsableKeys(amended)) network = amended;
  }
  return network;
}

/** Members never forget a key, so a malformed one would fail their queries for good. */
async function hasUsableKeys({ verificationKeys = {} }: NetworkFile): Promise<boolean> {
  if (Object.keys(verificationKeys).length === 0) return true;

  // Without the optional package for queries, nothing reads the keys.
  const checker = await import("../../queries/check-keys.ts").catch(() => undefined);
  return checker?.areKeysUsable(verificationKeys) ?? true;
}

/** An unusable amendment changes nothing. If it failed the read, nobody could vote to correct it. */
export function amend(network: NetworkFile, json: unknown): NetworkFile {
  try {
    const amendment = getListedSettings(parseNetworkFile(json));
    if (!isSameMarket(amendment, network) || hasUnsafeKeys(amendment)) return network;

    const { verifiers, verifierAddresses: _addresses, verificationKeys: _keys, ...others } = amendment;
    return { ...(verifiers === undefined ? network : addNewerKeys(network, amendment)), ...others };
  } catch {
    return network;
  }
}

type MarketId = Pick<NetworkFile, "chainId" | "market">;

/** Compares the chain and the job market, and nothing else. */
export function isSameMarket(a: MarketId, b: MarketId): boolean {
  return a.chainId === b.chainId && isAddressEqual(a.market, b.market);
}

/** The test verifiers' constructor refuses other chains, but anyone can deploy their code with another constructor. */
export function hasUnsafeKeys({ chainId, verifiers = {} }: NetworkFile): boolean {
  const hashes = Object.values(verifiers).flat();
  return !TEST_CHAINS.includes(chainId) && hashes.some((hash) => testVerifierHashes.includes(hash));
}
