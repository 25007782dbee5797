import type { Address, Hex } from "viem";
import { getProviderHistory } from "../../../market/trust/history.ts";
import { judgeOffer } from "../../../market/trust/judge-offer.ts";
import { type Selection, selectOffers } from "../../../market/trust/select-offers.ts";
import type { RequesterContext } from "../context.ts";
import { requireRecord } from "../tracking/recover-job.ts";
import { estimateChainTime } from "../tracking/shared-reads.ts";
import { judgeReceived, type ReceivedOffer } from "./examine-offer.ts";
import { isRenewed, keepNewestOffers } from "./newest-offers.ts";

/** Options of `Requester.selectOffers`. */
export type SelectOffersOptions = {
  /** Providers with a lower rank are chosen first, whatever their price. Default: all are equal. */
  readonly rank?: ((provider: Address) => number) | undefined;
  /** With false, it makes no RPC calls, and goes by what was read when each offer arrived. Default true. */
  readonly recheck?: boolean | undefined;
};

/**
 * Picks seats, spares and shadows from each provider's newest offer. By default it rechecks them first, because
 * balances and track records change while offers are collected.
 */
export async function selectPanel(
  context: RequesterContext,
  jobId: Hex,
  received: readonly ReceivedOffer[],
  { rank, recheck = true }: SelectOffersOptions = {},
): Promise<Selection> {
  const record = await requireRecord(context, jobId);
  const { request, welcomeNewcomers } = record;
  const { trustPolicy: policy } = context;
  const offers = received.filter((item) => item.kind === "offer");
  const valid = offers.filter(({ faults }) => faults.length === 0);
  const now = estimateChainTime(context);

  const judge = async (item: (typeof offers)[number]): Promise<ReceivedOffer> => {
    const { offer, faults, facts, backing, newcomer, newcomerDoubt } = item;
    const isHopeless = offer.expiry <= now || faults.includes("BadSignature");
    if (recheck && !isHopeless) return judgeReceived(context, record, item);

    const history = item.history ?? getProviderHistory(context.history, offer.provider);
    const known = { request, faults, onProbation: facts.onProbation, backing, newcomer, newcomerDoubt, history, now };
    return { ...item, judgement: judgeOffer(policy, offer, known) };
  };

  const current = offers.filter((item) => !isRenewed(item, valid));
  const judged = await Promise.all(current.map(judge));
  const newest = keepNewestOffers(judged.filter((item) => item.kind === "offer"));
  return selectOffers({ jobId, rank, request, policy, offers: newest, welcomeNewcomers });
}
