import { FatalError, getBackoffMs, type Hex, isQuorateError, pause } from "@quorate/core/internal";
import { type Receipt, receiptToJson } from "@quorate/proofs/internal";
import type { JsonObject } from "@quorate/wire/internal";
import { type RunQueryOptions, type RunQueryParameters, runQuery } from "../asker/run-query.ts";
import { getAsker, getTrustedProofs } from "../client.ts";
import { endCheck, getStarted, isAnswer, isLate, requireCheck } from "./end-check.ts";
import type { CheckEnding } from "./ended-record.ts";
import { validateFinish } from "./parameters.ts";
import { receiveOutcome } from "./receive-outcome.ts";
import type { CheckAccepts, CheckClient, CheckHooks, CheckResult, FinishCheckOptions, StartedCheck } from "./types.ts";

/** The errors that end a query for good, with nothing paid or the payment refunded. */
const ENDINGS: Readonly<Record<string, "expired" | "unanswered">> = {
  CANNOT_ANSWER: "unanswered",
  QUERY_EXPIRED: "unanswered",
  QUESTION_KEY_EXPIRED: "expired",
  QUOTE_EXPIRED: "expired",
};

/** What a data provider says while it's short of gas, bond or capacity. */
const SHORTAGES = ["DOMAIN_BUSY", "RATE_LIMITED"];
const FIRST_RETRY_MS = 1_000;
const MAX_RETRY_MS = 30_000;

type Hooks = Pick<RunQueryOptions, "onEvent" | "confirm"> & Pick<CheckHooks, "onLoaded" | "onBusy">;

type Call = {
  readonly client: CheckClient;
  readonly check: StartedCheck;
  readonly options: FinishCheckOptions;
  readonly hooks: Hooks;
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
  hooks: Hooks = {},
): Promise<CheckResult> {
  validateFinish(options);
  const { signal, wait = true } = options;
  const record = await requireCheck(client, { id });
  const check = getStarted(record);
  await hooks.onLoaded?.(check, "ending" in record ? undefined : record.papers);

  for (let attempt = 1; ; attempt++) {
    try {
      const result = await advance({ client, check, options, hooks });
      if (result !== undefined) return result;
      if (!wait) return { ...check, status: "pending" };
    } catch (error) {
      if (!wait || !SHORTAGES.some((code) => isQuorateError(error, code))) throw error;
      hooks.onBusy?.();
    }
    await pause(getBackoffMs(attempt, FIRST_RETRY_MS, MAX_RETRY_MS), signal);
  }
}

/** Takes a check as far as it goes. Undefined if it's still open. */
async function advance(call: Call): Promise<CheckResult | undefined> {
  const { client, check, options } = call;
  const record = await receiveOutcome(client, check, options);

  if ("ending" in record) {
    const { status } = record.ending;
    return isAnswer(status)
      ? buyAnswer(call, { queryId: record.queryId as Hex })
      : { ...check, ...record.ending, status };
  }

  const end = async (status: CheckEnding["status"]): Promise<CheckResult | undefined> =>
    (await endCheck(client, check, { status }, options.signal)) && advance(call);

  const { outcome } = record;
  if (outcome === undefined) return isLate(client, check) ? end("expired") : undefined;
  if (outcome === "declined") return end("declined");

  try {
    const result = await buyAnswer(call, outcome);
    await endCheck(client, check, { status: result.status }, options.signal);
    return result;
  } catch (error) {
    options.signal?.throwIfAborted();
    if ("ending" in (await requireCheck(client, check))) return advance(call);

    const status = await findEnding(call, outcome.queryId, error);
    const result = status && (await end(status));
    if (result === undefined) throw error;
    return result;
  }
}

/** Pays unless that's done, and verifies the proof. */
async function buyAnswer(
  { client, check, options: { signal }, hooks }: Call,
  query: RunQueryParameters,
): Promise<CheckResult & { readonly status: "yes" | "no" }> {
  const confirm: RunQueryOptions["confirm"] = async (proposal) =>
    ((await hooks.confirm?.(proposal)) ?? true) && !isLate(client, check);

  const { answer, keyRisk, keyWarning } = await runQuery(untilEnded(client, check), query, {
    onEvent: hooks.onEvent,
    confirm,
    ...(signal && { signal }),
  });
  const receipt = await getAsker(client).receipt(query.queryId);
  return {
    ...check,
    status: answer ? "yes" : "no",
    isYes: answer && keyRisk === undefined,
    receipt: receiptToJson(receipt) as JsonObject,
    accepts: toAccepts(client, receipt),
    ...(keyRisk && { keyRisk, keyWarning }),
  };
}

/** A client that looks for a cancellation under the lock of each step, so that none comes just before a payment. */
function untilEnded(client: CheckClient, check: StartedCheck): CheckClient {
  const requireOpen = async (): Promise<void> => {
    const record = await requireCheck(client, check);
    if (!("ending" in record) || isAnswer(record.ending.status)) return;
    throw new FatalError("QUERY_DECLINED", "The check has ended, and you haven't paid.");
  };

  return {
    ...client,
    // The market's verifiers may change during the call.
    get network() {
      return client.network;
    },
    sending: (send, queryId, signal) => client.sending(() => requireOpen().then(send), queryId, signal),
  };
}

/** After the deadline, whatever kept a check from being paid ends it. */
async function findEnding(
  { client, check }: Call,
  queryId: Hex,
  error: unknown,
): Promise<"expired" | "unanswered" | undefined> {
  if (!isQuorateError(error)) return undefined;
  if (!isLate(client, check)) return ENDINGS[error.code];

  // From then on, the data provider refuses because the one-time key has ended.
  const { refusedAt = 0 } = (await client.queryStore.get(queryId)) ?? {};
  return refusedAt >= check.deadline * 1_000 ? "expired" : (ENDINGS[error.code] ?? "expired");
}

/** These members of the receipt come from the asker's own record. */
function toAccepts({ network }: CheckClient, { chainId, market, provider, statement, person }: Receipt): CheckAccepts {
  const { verifiers } = getTrustedProofs(network);
  const { verificationKeys = {} } = network;
  return { chainId, market, providers: [provider], verifiers, verificationKeys, statement, person: `${person}` };
}
