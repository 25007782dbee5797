import { datasetIdOf, FatalError, type MarketDomain } from "@quorate/core";
import { type Circuit, type DatasetDefinition, definitionHash, parseDatasetDefinition } from "@quorate/proofs";
import type { DomainClient, DomainOffer, Profile } from "@quorate/wire";
import { type Address, type Hex, isAddressEqual } from "viem";

/** Parameters of {@link fetchDataset}. */
export type FetchDatasetParameters = {
  /** Query market that the provider must answer on. */
  readonly domain: MarketDomain;
  /** Id; default: the provider's only dataset. */
  readonly dataset?: string | undefined;
  /** Whose dataset it must be; default: whom the agent answers for. */
  readonly provider?: Address | undefined;
};

/** A dataset by its provider's word, whose definition hashes to its id. */
export type FetchedDataset = {
  readonly provider: Address;
  readonly dataset: Hex;
  readonly definition: DatasetDefinition;
  readonly offers: readonly DomainOffer[];
  /** What the provider says of itself, not verified. */
  readonly profile?: Profile | undefined;
};

/**
 * Asks a domain provider's agent for a dataset, and holds the definition against its id: another definition, or another
 * provider, would have another one.
 *
 * @param agent Client of the agent, which is not trusted.
 * @param parameters Market, dataset, provider.
 * @throws FatalError `DOMAIN_OTHER_MARKET`, `DATASET_UNKNOWN`, `DATASET_AMBIGUOUS`, `DATASET_MISMATCH`, `DATASET_INVALID`; what
 * `createDomainClient` throws
 */
export async function fetchDataset(
  agent: Pick<DomainClient, "url" | "info">,
  parameters: FetchDatasetParameters,
): Promise<FetchedDataset> {
  const { domain } = parameters;
  const info = await agent.info();
  if (info.chainId !== domain.chainId || !isAddressEqual(info.market, domain.market)) {
    throw new FatalError(
      "DOMAIN_OTHER_MARKET",
      `${agent.url} answers on market ${info.market} of chain ${info.chainId}, but this client is for ${domain.market} on chain ${domain.chainId}.`,
    );
  }
  const wanted = parameters.dataset?.toLowerCase();
  const [found, ...others] = info.datasets.filter(({ dataset }) => wanted === undefined || dataset === wanted);
  const known = info.datasets.map(({ dataset }) => dataset).join(", ") || "none";
  if (found === undefined) {
    throw new FatalError("DATASET_UNKNOWN", `${agent.url} does not offer this dataset. It offers: ${known}.`);
  }
  if (others.length > 0) {
    throw new FatalError("DATASET_AMBIGUOUS", `${agent.url} offers several datasets: ${known}. Name one.`);
  }
  const { dataset, offers } = found;
  const provider = parameters.provider ?? info.provider;
  const definition = parseDatasetDefinition(found.definition);
  if (datasetIdOf(provider, definitionHash(definition)) !== dataset) {
    throw new FatalError(
      "DATASET_MISMATCH",
      `The definition from ${agent.url} doesn't match dataset ${dataset} of ${provider}, so it's unclear what its numbers mean. Check the URL and the provider.`,
    );
  }
  return { provider, dataset, definition, offers, profile: info.profile };
}

/**
 * The offer that a question is asked under: the cheapest in the token that the provider names first. Amounts of different tokens
 * say nothing about each other.
 *
 * @param dataset From {@link fetchDataset}.
 * @param circuit Of the statement.
 * @param token Only offers in this token count.
 * @returns Undefined when the provider answers no such statement.
 */
export function offerFor(
  { offers }: FetchedDataset,
  circuit: Circuit,
  token?: DomainOffer["token"],
): DomainOffer | undefined {
  return offers
    .filter((offer) => offer.circuit === circuit && isAddressEqual(offer.token, token ?? offer.token))
    .reduce<DomainOffer | undefined>(
      (best, offer) =>
        best === undefined || (isAddressEqual(offer.token, best.token) && offer.price < best.price) ? offer : best,
      undefined,
    );
}
