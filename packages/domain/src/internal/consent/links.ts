import { type Hex, isQuorateError, RetryableError, unixSeconds } from "@quorate/core/internal";
import {
  attributeOf,
  checkStatement,
  encodeStatement,
  NOBODY,
  openIdentity,
  personOf,
  schemaOf,
} from "@quorate/proofs/internal";
import { type Invitation, openNamedIdentity } from "@quorate/sdk/internal/checks";
import { createRateLimiter } from "@quorate/service/internal";
import { domainError, isHandoverSecret } from "@quorate/wire/internal";
import { isAddressEqual } from "viem";
import { isZeroAddress } from "../chain/chain-reader.ts";
import type { Dataset } from "../context.ts";
import { servesAsker } from "../serving/askers.ts";
import { differingParts, type StoredSubject } from "../storage/subjects.ts";
import type { ConsentContext } from "./context.ts";

/** An invitation to a question that this data provider offers. */
export type Link = Invitation & {
  readonly dataset: Dataset;
  /** The outcomes of {@link matchPerson} by identity hash, since one may take a round of scrypt. */
  readonly matches: Map<bigint, Promise<Match>>;
  /** When each code was redeemed on this link, in Unix seconds. */
  readonly redeemed: Map<string, number>;
  /** In Unix seconds. */
  declinedAt?: number;
};

/** `refused` if the provider doesn't answer its asker. Undefined if it's unknown, invalid or past its deadline. */
type Lookup = Link | "refused" | undefined;

type Match = "exact" | "respelled" | "other";

/** A browser drops the first response to a form that's submitted twice, and so its cookie. */
export const DOUBLE_TAP_S = 10;

const MAX_CACHED_LINKS = 1_000;

/** Creates the lookup of links. */
export function createLinks(context: ConsentContext): (secret: string, source: string) => Promise<Lookup> {
  const cache = new Map<string, Link>();
  // Each lookup uses this server's quota at the relays.
  const lookups = createRateLimiter(context.config.limits.writesPerMinute);

  return async (secret, source) => {
    if (!isHandoverSecret(secret)) return undefined;
    if (!cache.has(secret) && !lookups.spend(source)) throw domainError("RATE_LIMITED", "Too many links.");

    const link = cache.get(secret) ?? (await fetchLink(context, secret));
    if (link === "refused") return link;
    if (link === undefined || link.deadline <= unixSeconds(context.clock)) return undefined;

    cache.set(secret, link);
    if (cache.size > MAX_CACHED_LINKS) cache.delete(cache.keys().next().value as string);
    return link;
  };
}

async function fetchLink(context: ConsentContext, secret: string): Promise<Lookup> {
  try {
    const link = toLink(context, await context.mailbox.fetch(secret));
    const code = link && (await findAskerProblem(context, link));
    if (code === undefined) return link;

    context.logger.info("link_refused", { code, asker: link?.request.asker });
    return "refused";
  } catch (error) {
    if (!isQuorateError(error) || error instanceof RetryableError) throw error;
    context.logger.info("link_refused", { code: error.code });
    return undefined;
  }
}

/** A consent tells its asker that the person is on file, even if no quote follows. */
async function findAskerProblem({ config, reader }: ConsentContext, link: Link): Promise<string | undefined> {
  const { asker } = link.request;
  if (isZeroAddress(asker) || !servesAsker(config.askers, asker)) return "ASKER_REFUSED";
  if (config.askers.mode === "any") return undefined;

  if (link.signed === undefined) return "SIGNATURE_MISSING";
  return (await reader.isSigned(asker, link.signed.digest, link.signed.signature)) ? undefined : "SIGNATURE_INVALID";
}

/** Anyone can write an invitation, so the page only words attributes that the dataset defines. */
function toLink({ identity, datasets, config, now }: ConsentContext, invitation: Invitation): Link | undefined {
  const { request } = invitation;
  const dataset = datasets.find((each) => each.dataset === request.dataset);
  const isOurs =
    request.chainId === identity.chainId &&
    isAddressEqual(request.market, identity.market) &&
    isAddressEqual(request.provider, identity.provider);
  if (dataset === undefined || !isOurs) return undefined;

  const { attributes, scorecards, history } = dataset.definition;
  checkStatement(request.statement, { now: now(), history });
  const topics = [...attributes.map(attributeOf), ...scorecards.map(schemaOf)];
  if (!topics.includes(encodeStatement(request.statement).nullifierTopic)) return undefined;

  return {
    ...invitation,
    dataset,
    matches: new Map(),
    redeemed: new Map(),
    deadline: Math.min(invitation.deadline, now() + config.keyLifeS),
  };
}

/** A link's one-time private key. Once that's gone, no consent can be used. */
export function findLinkKey({ questions, now }: ConsentContext, { request, dataset }: Link): Hex | undefined {
  return questions.findKey(request.questionKey.key.encryptionKey, dataset.id, request.asker, now());
}

/** Compares the person that the asker named with a subject. */
export function matchPerson(context: ConsentContext, link: Link, subject: StoredSubject): Promise<Match> {
  const match = link.matches.get(subject.person) ?? comparePerson(context, link, subject);
  link.matches.set(subject.person, match);
  return match;
}

async function comparePerson(context: ConsentContext, link: Link, { person, papers }: StoredSubject): Promise<Match> {
  const privateKey = findLinkKey(context, link);
  if (person === NOBODY || privateKey === undefined) return "other";
  if (person === link.request.person) return "exact";

  const named =
    link.identity === undefined
      ? papers && (await openIdentity(link.papers, papers))
      : await openNamedIdentity(link, privateKey);
  if (named === undefined) return "other";
  if (personOf(named) === person) return "exact";

  return papers !== undefined && differingParts(papers, named).length === 0 ? "respelled" : "other";
}
