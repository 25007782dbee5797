import {
  checkArguments,
  FatalError,
  fromLinkPart,
  type OptionNames,
  readAmount,
  readJson,
  systemClock,
  unixSeconds,
} from "@quorate/core/internal";
import {
  buildStatement,
  consentRequestToJson,
  describeStatement,
  encodeStatement,
  type StatementInput,
  toJson,
} from "@quorate/proofs/internal";
import { createDomainClient, type JsonObject } from "@quorate/wire/internal";
import type { Address } from "viem";
import { getToken } from "../../chain/actions/get-token.ts";
import { getMarketDomain, type MarketClient } from "../../chain/clients/market-client.ts";
import { describeAmount } from "../../chain/describe-amount.ts";
import { getAsker, getQueryMarket } from "../client.ts";
import { fetchDataset, findOffer } from "../fetch-dataset.ts";
import { parseSubjectCard } from "../subject/handover.ts";
import type { QueryClient } from "../types.ts";
import type { DraftParameters, PreparedQuery, PrepareQueryParameters } from "./prepare-query.ts";
import { RUN_QUERY_OPTIONS } from "./run-query.ts";

/** The longest `askerName` and `label` of a query, in characters. */
export const MAX_QUERY_LABEL = 200;

/** Parameters of {@link requestConsent}. */
export type RequestConsentParameters = Pick<PrepareQueryParameters, "papers" | "person" | "askerName" | "label"> & {
  /** The data provider that you trust. Don't copy it from the card: anyone can set up a provider that says yes. */
  readonly providerUrl: string;
  /** The person's card: their link from the web app, JSON text, or an object. */
  readonly card: unknown;
  readonly statement: StatementInput;
  /** Default: the card's. */
  readonly dataset?: PrepareQueryParameters["dataset"];
  /**
   * The most that the answer may cost: a decimal string in the token, or base units. `null` accepts the advertised
   * price.
   */
  readonly maxPrice: string | bigint | null;
  /** Default: the network's. Only without a `maxPrice` can the provider choose another one. */
  readonly token?: Address | undefined;
};

/** A query that waits for the person's consent. It can't cost more than `offer.price`. */
export type RequestedConsent = PreparedQuery & {
  /** The question in words. */
  readonly statement: string;
  /** `consentRequest` as JSON, to send to the person. */
  readonly request: JsonObject;
};

const PARAMETERS: OptionNames<RequestConsentParameters> = {
  providerUrl: true,
  card: true,
  statement: true,
  dataset: true,
  maxPrice: true,
  token: true,
  papers: true,
  person: true,
  askerName: true,
  label: true,
};

/**
 * Writes and stores a query about a person, and returns the request for their consent. Nothing is paid, and the data
 * provider learns neither the person nor the statement yet.
 *
 * @throws FatalError `QUERY_PARAMETERS_INVALID`, `SUBJECT_CARD_INVALID`, `STATEMENT_UNCLEAR`, `TOKEN_NOT_OFFERED`,
 *   `PRICE_TOO_HIGH`, and the errors of `Asker.prepare`.
 */
export async function requestConsent(
  client: QueryClient,
  parameters: RequestConsentParameters,
  options: { readonly signal?: AbortSignal | undefined } = {},
): Promise<RequestedConsent> {
  checkArguments("requestConsent", {
    parameters: [parameters, PARAMETERS],
    // `buildStatement` checks its other members.
    statement: [{ asOf: parameters.statement?.asOf }, { asOf: true }],
    // It may be shared with `runQuery`, where its `confirm` works.
    "last argument": [options, RUN_QUERY_OPTIONS],
  });
  const { signal } = options;

  const { papers, person } = parameters;
  const card = parseSubjectCard(readCard(parameters.card), getMarketDomain(getQueryMarket(client)));
  await client.refresh?.(signal);
  const terms = await resolveTerms(client, { ...parameters, dataset: parameters.dataset ?? card.dataset }, signal);
  const subject = { papers, person, subjectKey: card.subjectKey, cardPapers: card.papers };
  const prepared = await getAsker(client).prepare({ ...terms, ...subject });

  const request = consentRequestToJson(prepared.consentRequest) as JsonObject;
  return { ...prepared, statement: describeStatement(terms.statement), request };
}

/** The JSON of a card in any of its forms. Undefined if it's unreadable. */
function readCard(card: unknown): unknown {
  if (typeof card !== "string") return toJson(card);

  const text = card.trim();
  try {
    return text.startsWith("{") ? readJson(text) : fromLinkPart(text.slice(text.lastIndexOf("/") + 1));
  } catch {
    return undefined;
  }
}

/** Looks up a query's definition, token and price limit. */
export async function resolveTerms(
  client: QueryClient,
  parameters: Omit<RequestConsentParameters, "card">,
  signal: AbortSignal | undefined,
): Promise<DraftParameters> {
  const { providerUrl, maxPrice, askerName, label } = parameters;
  const token = parameters.token ?? client.network.token;
  if (typeof providerUrl !== "string") {
    throw invalid("Pass the URL of the data provider that you trust as providerUrl.");
  }
  if (maxPrice !== null && typeof maxPrice !== "string" && typeof maxPrice !== "bigint") {
    throw invalid('Pass the most that you\'ll pay as maxPrice, for example "5".');
  }
  if (maxPrice !== null && token === undefined) {
    throw invalid("The network has no default token, so pass one as token.");
  }
  if ([askerName, label].some((text = "") => text.length > MAX_QUERY_LABEL)) {
    throw invalid(`Shorten askerName and label to ${MAX_QUERY_LABEL} characters.`);
  }

  const market = getQueryMarket(client);
  const domain = getMarketDomain(market);
  const dataset =
    typeof parameters.dataset === "object"
      ? parameters.dataset
      : await fetchDataset(createDomainClient({ url: providerUrl, signal, fetch: client.fetch }), {
          domain,
          dataset: parameters.dataset,
        });

  const statement = buildStatement(parameters.statement, dataset.definition, unixSeconds(client.clock ?? systemClock));
  const { circuit } = encodeStatement(statement);
  const preferred = findOffer(dataset, circuit, token);
  const offer = preferred ?? findOffer(dataset, circuit);

  // A limit of 5 dollars means nothing in a token that the provider chooses.
  const isTokenFixed = parameters.token !== undefined || maxPrice !== null;
  if (offer !== undefined && offer !== preferred && isTokenFixed) {
    throw new FatalError(
      "TOKEN_NOT_OFFERED",
      `The data provider doesn't take the token ${token}. ` +
        `It asks for ${describeAmount(market, offer.price, offer.token)}. ` +
        "You haven't paid. To pay in that, pass it as token.",
      { details: { token: offer.token, price: offer.price.toString() } },
    );
  }

  const limit = typeof maxPrice === "string" ? await parsePrice(market, token as Address, maxPrice) : maxPrice;
  return {
    providerUrl,
    dataset,
    statement,
    token: offer?.token,
    maxPrice: limit ?? undefined,
    askerName,
    label,
    signal,
  };
}

async function parsePrice(client: MarketClient, token: Address, text: string): Promise<bigint> {
  const { value, problem } = readAmount(text, await getToken(client, { token }));
  if (problem === undefined) return value;
  throw invalid(`maxPrice "${text}" ${problem}`);
}

function invalid(advice: string): FatalError {
  return new FatalError("QUERY_PARAMETERS_INVALID", `The query can't be written. ${advice}`);
}
