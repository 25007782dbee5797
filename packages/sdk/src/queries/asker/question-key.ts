import { addresses } from "@quorate/abi";
import { questionKeyDigest } from "@quorate/core/internal";
import type { SignedQuestionKey } from "@quorate/wire/internal";
import { verifySigner } from "../../chain/actions/verify-signer.ts";
import { getMarketDomain, type MarketClient } from "../../chain/clients/market-client.ts";
import type { FetchedDataset } from "../fetch-dataset.ts";

/**
 * Checks that a data provider's one-time key is authentic. Anyone who could substitute their own could read what's
 * encrypted to it.
 *
 * @param now In Unix seconds.
 * @returns Why it can't be used, or undefined if it can.
 * @throws RetryableError `NODE_UNREACHABLE`, `NODE_REFUSED`, `NODES_DISAGREE`.
 */
export async function findKeyProblem(
  client: MarketClient,
  { provider, offers, profile }: FetchedDataset,
  { key, signature }: SignedQuestionKey,
  now: number,
): Promise<string | undefined> {
  const { address, standing } = await verifySigner(client, {
    provider,
    digest: questionKeyDigest(key, getMarketDomain(client)),
    signature,
    tokens: offers.map(({ token }) => token),
    now,
    profile: async () => profile,
    fromBlock: addresses[client.chainId]?.deployedAtBlock ?? 0,
  });
  if (standing === "none") return "it wasn't signed by the provider or one of its authorized agents";
  if (standing !== "unproven") return undefined;
  return (
    `only one RPC endpoint says that ${address} may sign for the provider, and no signature of the provider does. ` +
    "Add a second endpoint"
  );
}
