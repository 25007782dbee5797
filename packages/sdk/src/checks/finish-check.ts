import { isQuorateError, systemClock, unixSeconds } from "@quorate/core";
import { type Receipt, receiptToJson } from "@quorate/proofs";
import type { JsonObject } from "@quorate/wire";
import { type RunQueryOptions, runQuery } from "../queries/asker/run-query.ts";
import { getAsker, getTrustedProofs } from "../queries/client.ts";
import { checkUnknown, validateFinish } from "./parameters.ts";
import { receiveOutcome } from "./receive-outcome.ts";
import { loadCheck, viewCheck } from "./record.ts";
import type { CheckAccepts, CheckClient, CheckHooks, CheckResult, FinishCheckOptions } from "./types.ts";

/** The errors that end a query for good, with nothing paid or the payment refunded. */
const ENDINGS: Readonly<Record<string, "expired" | "unanswered">> = {
  CANNOT_ANSWER: "unanswered",
  QUERY_EXPIRED: "unanswered",
  QUESTION_KEY_EXPIRED: "expired",
  QUOTE_EXPIRED: "expired",
};

/**
 * See `Checks.finishCheck`.
 *
 * @param hooks For the command line, which shows progress and asks before paying.
 */
export async function finishCheck(
  client: CheckClient,
  id: string,
  options: FinishCheckOptions = {},
  hooks: CheckHooks = {},
): Promise<CheckResult> {
  validateFinish(options);
  const { signal, wait = true } = options;
  const record = await loadCheck(client, id);
  if (record === undefined) throw checkUnknown();

  const check = viewCheck(record);
  await hooks.onLoaded?.(check);
  const isLate = (): boolean => unixSeconds(client.clock ?? systemClock) >= record.deadline;
  const outcome = record.outcome ?? (await receiveOutcome(client, record, options));
  if (outcome === undefined) return { ...check, status: wait || isLate() ? "expired" : "pending" };
  if (outcome === "declined") return { ...check, status: "declined" };

  const confirm: RunQueryOptions["confirm"] = async (proposal) =>
    ((await hooks.confirm?.(proposal)) ?? true) && !isLate();
  try {
    const { answer, keyRisk, keyWarning } = await runQuery(client, outcome, {
      onEvent: hooks.onEvent,
      confirm,
      ...(signal && { signal }),
    });
    const receipt = await getAsker(client).receipt(outcome.queryId);
    return {
      ...check,
      status: answer ? "yes" : "no",
      receipt: receiptToJson(receipt) as JsonObject,
      accepts: toAccepts(client, receipt),
      ...(keyRisk && { keyRisk, keyWarning }),
    };
  } catch (error) {
    const isUnpaid = isQuorateError(error, "QUERY_DECLINED") || isQuorateError(error, "VERIFIER_UNKNOWN");
    if (isUnpaid && isLate()) return { ...check, status: "expired" };

    const status = isQuorateError(error) ? ENDINGS[error.code] : undefined;
    if (status === undefined) throw error;
    return { ...check, status };
  }
}

/** These members of the receipt come from the asker's own record. */
function toAccepts({ network }: CheckClient, { chainId, market, provider, statement, person }: Receipt): CheckAccepts {
  const { verifiers } = getTrustedProofs(network);
  const { verificationKeys = {} } = network;
  return { chainId, market, providers: [provider], verifiers, verificationKeys, statement, person: `${person}` };
}
