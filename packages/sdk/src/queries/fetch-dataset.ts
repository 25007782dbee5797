import { datasetIdOf, FatalError, type MarketDomain } from "@quorate/core/internal";
import { type Circuit, type DatasetDefinition, definitionHash, parseDatasetDefinition } from "@quorate/proofs/internal";
import type { DomainClient, DomainInfo, DomainOffer, Profile } from "@quorate/wire/internal";
import { type Address, type Hex, isAddressEqual } from "viem";

/** Parameters of {@link fetchDataset}. */
export type FetchDatasetParameters = {
  /** The query market that the provider must serve. */
  readonly domain: MarketDomain;
  /** The dataset ID. Default: the provider's only dataset. */
  readonly dataset?: string | undefined;
  /** The account that must own the dataset. Default: the one that the server names. */
  readonly provider?: Address | undefined;
};

/** A dataset as its provider describes it, with a definition that was verified against its ID. */
export type FetchedDataset = Pick<DomainInfo, "identifier" | "maxRecordAgeS" | "consentPage"> & {
  readonly provider: Address;
  readonly dataset: Hex;
  readonly definition: DatasetDefinition;
  readonly offers: readonly DomainOffer[];
  /** The provider's own description, which isn't verified. */
  readonly profile?: Profile | undefined;
};

/**
 * Fetches a dataset from a data provider's untrusted server, and verifies its definition and provider against the
 * dataset ID.
 *
 * @throws FatalError `DOMAIN_OTHER_MARKET`, `DATASET_UNKNOWN`, `DATASET_AMBIGUOUS`, `DATASET_MISMATCH`,
 *   `DATASET_INVALID`; the errors of `createDomainClient`.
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
      `${agent.url} answers on market ${info.market} of chain ${info.chainId}, ` +
        `but this client is for ${domain.market} on chain ${domain.chainId}.`,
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
      `The definition from ${agent.url} doesn't match dataset ${dataset} of ${provider}, ` +
        "so it's unclear what its numbers mean. Check the URL and the provider.",
    );
  }

  const { profile, identifier, maxRecordAgeS, consentPage } = info;
  return { provider, dataset, definition, offers, profile, identifier, maxRecordAgeS, consentPage };
}

/**
 * Picks the offer for a query: the cheapest one in the token that the provider lists first. Prices in different
 * tokens aren't comparable.
 *
 * @param circuit The statement's circuit.
 * @param token Only considers offers in this token.
 * @returns Undefined if the provider doesn't answer such statements.
 */
export function findOffer(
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
