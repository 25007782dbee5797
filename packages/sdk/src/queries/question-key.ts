import { addresses } from "@quorate/abi";
import { questionKeyDigest } from "@quorate/core";
import type { SignedQuestionKey } from "@quorate/wire";
import { domainOf, type MarketClient } from "../client.ts";
import { judgeSigner } from "../internal/judge-signer.ts";
import type { FetchedDataset } from "./fetch-dataset.ts";

/**
 * Why a one-time key of a data provider may not be used: whoever could put a key of its own there would read what is sealed to it.
 *
 * @param client Client of the query market.
 * @param listed The provider's dataset.
 * @param signed Key with its signature.
 * @param now Unix s.
 * @returns Plain words; undefined when the provider stands behind it.
 * @throws RetryableError `NODE_UNREACHABLE`, `NODE_REFUSED`, `NODES_DISAGREE`.
 */
export async function doubtAboutKey(
  client: MarketClient,
  { provider, offers, profile }: FetchedDataset,
  { key, signature }: SignedQuestionKey,
  now: number,
): Promise<string | undefined> {
  const { address, standing } = await judgeSigner(client, {
    provider,
    digest: questionKeyDigest(key, domainOf(client)),
    signature,
    tokens: offers.map(({ token }) => token),
    now,
    profile: async () => profile,
    fromBlock: addresses[client.chainId]?.deployedAtBlock ?? 0,
  });
  if (standing === "none") return "it wasn't signed by the provider or one of its authorized agents";
  if (standing !== "unproven") return undefined;
  return `only one node says that ${address} may sign for the provider, and no signature of the provider does. Add a second node`;
}
