import { type Address, isQuorateError, type Request } from "@quorate/core/internal";
import { shareRead } from "../../../chain/reading/share-read.ts";
import type { OfferFacts } from "../../../market/trust/judge-offer.ts";
import { getKnownAccounts } from "../../../market/trust/track-record.ts";
import { DOUBTS } from "../../../market/trust/unread-jobs.ts";
import { verifyRecord } from "../../../market/trust/verify-record.ts";
import { explain, type RequesterContext } from "../context.ts";
import { listProviders } from "./list-providers.ts";

const LISTING_MS = 5_000;
const RECORD_MAX_AGE_MS = 600_000;

/** Looks up whether an unlisted provider has earned its track record. If that fails, it just doesn't get a vote. */
export async function judgeNewcomer(
  { client, relays, trustPolicy: policy, roster, logger }: RequesterContext,
  { requester }: Request,
  provider: Address,
): Promise<Pick<OfferFacts, "newcomer" | "newcomerDoubt">> {
  const requesters = [requester, ...policy.history.knownRequesters, ...(roster?.members ?? [])];
  const known = getKnownAccounts(policy.allow, requesters);

  try {
    const list = () => listProviders(relays);
    const listed = await shareRead(client, `providers ${relays.urls}`, LISTING_MS, list);
    const { references = [] } =
      listed.find(({ profile }) => profile.provider.toLowerCase() === provider.toLowerCase()) ?? {};

    const key = JSON.stringify(["record", provider, references, policy.allow, policy.history, requesters]);
    const verify = () => verifyRecord(client, { provider, references }, known, policy.history);
    return { newcomer: (await shareRead(client, key, RECORD_MAX_AGE_MS, verify)) ? "proven" : "unproven" };
  } catch (error) {
    logger.warn("offers.record-unread", { provider, ...explain(error) });
    return {
      newcomer: "unproven",
      ...(isQuorateError(error, "SEARCH_INCOMPLETE") && { newcomerDoubt: DOUBTS.pruned }),
    };
  }
}
