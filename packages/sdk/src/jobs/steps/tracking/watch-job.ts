import { type JobFacts, Pulse } from "@quorate/core/internal";
import type { Address, Hex } from "viem";
import { commitJobBySig } from "../../../chain/actions/commit-job-by-sig.ts";
import { getAuthorization } from "../../../chain/actions/get-authorization.ts";
import { promoteSpares } from "../../../chain/actions/promote-spares.ts";
import { revealJob } from "../../../chain/actions/reveal-job.ts";
import { settleJob } from "../../../chain/actions/settle-job.ts";
import { markObserved } from "../../../chain/reading/observed.ts";
import { explain, type KeeperFallback, type RequesterContext } from "../context.ts";
import { rememberPanel } from "../results/settled-panel.ts";
import { findJobBlock } from "./find-job-block.ts";
import { followJob } from "./follow-job.ts";
import type { JobUpdate } from "./job-feed.ts";
import {
  addMessage,
  buildMessageView,
  getSubmittableCommitments,
  getValidReveals,
  noMessages,
} from "./job-messages.ts";
import { addSettledState, buildJobView, isSameView, type JobView, type KeeperActionView } from "./job-view.ts";
import { type KeeperPlan, planKeeperAction } from "./plan-keeper-action.ts";

/** Options of {@link watchJob}. */
export type WatchJobOptions = {
  /** Ends the iteration. */
  readonly signal?: AbortSignal;
  /** The block of the job's request. Without it or the job's record, the opening is searched from the head back. */
  readonly requestedIn?: number | undefined;
  /** Overrides the requester's keeper fallback. */
  readonly selfHelp?: KeeperFallback;
  /** Throws `TRANSACTION_REPLACED` once the payment can't be mined. Default: waits for another until the request expires. */
  readonly throwOnLostPayment?: boolean | undefined;
};

/** How long to wait before retrying a failed keeper action, in chain time. */
const KEEPER_RETRY_S = 15;

/**
 * Yields a job's current view, then a new one whenever anything but the block changes. It only needs the job ID, so it
 * works after a restart and on another machine. It ends when the job is settled or the signal aborts.
 *
 * @throws `JOB_CANCELED` or `REQUEST_EXPIRED` if a job in the key store will never open. The follower's errors:
 *   `CHAIN_RESET`, `CHAIN_MISMATCH`, `REORG_TOO_DEEP`. `SEARCH_INCOMPLETE` if an open job's panel is pruned and wasn't saved.
 */
export async function* watchJob(
  context: RequesterContext,
  jobId: Hex,
  options: WatchJobOptions = {},
): AsyncGenerator<JobView, void, undefined> {
  const controller = new AbortController();
  const stop = (): void => controller.abort();
  options.signal?.addEventListener("abort", stop, { once: true });
  if (options.signal?.aborted) stop();
  const { signal } = controller;
  const pulse = new Pulse();
  const fromBlock = await findJobBlock(context, jobId, options.requestedIn);

  let update: JobUpdate | undefined;
  let failure: { readonly error: unknown } | undefined;
  const following = consume(followJob(context, jobId, fromBlock, signal), (next) => {
    update = next;
    pulse.fire();
  }).catch((error: unknown) => {
    failure = { error };
    pulse.fire();
  });

  let messages = noMessages;
  const listening = consume(context.relays.subscribe(jobId, { signal }), (envelope) => {
    const next = addMessage(messages, envelope);
    if (next === messages) return;
    messages = next;
    pulse.fire();
  }).catch((error: unknown) => {
    // Funds only depend on the chain, so keep watching without relays.
    if (!signal.aborted) context.logger.warn("watch.relays-failed", { jobId, ...explain(error) });
  });

  const keeper = createKeeper(context, jobId, options.selfHelp ?? context.selfHelp, signal, () => pulse.fire());
  let last: JobView | undefined;
  let wasOpen = false;
  let checked: JobUpdate | undefined;
  let since: number | undefined;

  try {
    while (await pulse.wait(signal)) {
      if (failure !== undefined) throw (failure as { error: unknown }).error;
      const now = update as JobUpdate | undefined;
      if (now === undefined) continue;

      const { facts, settledState, head } = now;
      const isUnopened = facts === undefined && settledState === undefined;
      since ??= head.timestamp;
      if (facts !== undefined) keeper.consider(facts, head.timestamp, messages);
      // This also catches a reorg from before the watch began. A lagging endpoint will show the job shortly.
      else if (isUnopened && (wasOpen || head.timestamp >= since + KEEPER_RETRY_S)) keeper.reopen(head.timestamp);
      wasOpen ||= facts !== undefined;

      // The last view also lists the keeper action that ended the job.
      if (now.settlementIsFinal) await keeper.stop();
      const built = buildJobView({
        jobId,
        facts,
        head,
        messages: buildMessageView(messages, facts, context.domain),
        help: keeper.done(),
        wasOpen,
      });
      const view = settledState === undefined ? built : addSettledState(built, settledState);
      if (now.settlementIsFinal) {
        markObserved(context, `settled ${jobId}`);
        rememberPanel(context, jobId, now);
      }

      if (last === undefined || !isSameView(last, view)) yield view;
      last = view;
      if (now.settlementIsFinal) return;

      if (isUnopened && now !== checked) {
        checked = now;
        const { assertMayOpen } = await import("../payment/lost-payment.ts");
        await assertMayOpen(context, jobId, head, options.throwOnLostPayment ?? false);
      }
    }
  } finally {
    options.signal?.removeEventListener("abort", stop);
    controller.abort();
    await Promise.all([following, listening, keeper.stop()]);
  }
}

async function consume<T>(items: AsyncIterable<T>, take: (item: T) => void): Promise<void> {
  for await (const item of items) take(item);
}

type Keeper = {
  /** Starts a keeper action in the background, if one is due. */
  consider(facts: JobFacts, now: number, messages: typeof noMessages): void;
  /** Resends the transaction that opened the job, in the background. */
  reopen(now: number): void;
  /** The actions so far. */
  done(): readonly KeeperActionView[];
  /** Waits for the running action to end. */
  stop(): Promise<void>;
};

function createKeeper(
  context: RequesterContext,
  jobId: Hex,
  mode: KeeperFallback,
  signal: AbortSignal,
  onChange: () => void,
): Keeper {
  const { client, domain, logger } = context;
  let done: readonly KeeperActionView[] = [];
  let running: Promise<void> | undefined;
  let notBefore = 0;
  const canSend = client.wallet?.account !== undefined;

  const mayAct =
    (token: Address, now: number) =>
    async (provider: Address, agent: Address): Promise<boolean> => {
      const { validUntil } = await getAuthorization(client, { provider, agent, token });
      return now < validUntil;
    };

  const actIfDue = async (facts: JobFacts, now: number, messages: typeof noMessages): Promise<void> => {
    const openings = getValidReveals(messages, facts, domain).map(({ opening }) => opening);
    // Only ask the chain who may sign if there would be work to do with every message taken at face value.
    const claimed = [...messages.commitments.values()].flat();
    if (planKeeperAction({ facts, now, mode, commitments: claimed, openings }) === undefined) return;

    const submittable = await getSubmittableCommitments(messages, facts, domain, mayAct(facts.terms.token, now));
    const commitments = submittable.map(({ place, commitment, signature }) => ({ place, commitment, signature }));
    const plan = planKeeperAction({ facts, now, mode, commitments, openings });
    if (plan === undefined) return;
    await act(plan.action, now, () => perform(context, facts, plan, signal));
  };

  const act = async (
    action: KeeperActionView["action"],
    now: number,
    send: () => Promise<{ readonly hash?: Hex }>,
  ): Promise<void> => {
    logger.info("help.begin", { jobId, action });
    try {
      const { hash } = await send();
      done = [...done, { action, state: "sent", ...(hash === undefined ? {} : { hash }) }];
    } catch (error) {
      if (signal.aborted) return;
      const { message: reason } = explain(error);
      logger.warn("help.failed", { jobId, action, ...explain(error) });
      done = [...done.slice(-20), { action, state: "failed", reason }];
    }

    // Until a new block shows the effect, the same facts would produce the same plan.
    notBefore = now + KEEPER_RETRY_S;
    onChange();
  };

  const begin = (now: number, body: () => Promise<void>): void => {
    if (mode === "off" || !canSend || running !== undefined || now < notBefore || signal.aborted) return;
    running = body()
      .catch((error: unknown) => logger.warn("help.failed", { jobId, ...explain(error) }))
      .finally(() => {
        running = undefined;
      });
  };

  return {
    consider: (facts, now, messages) => begin(now, () => actIfDue(facts, now, messages)),
    reopen: (now) =>
      begin(now, async () => {
        notBefore = now + KEEPER_RETRY_S;
        const record = await context.keyStore.get(jobId);
        // Nobody opened it yet, or another key store has the transaction.
        if (record === undefined || (record.transactions.length === 0 && record.askedBatch === undefined)) return;
        await act("open", now, async () => {
          const { openSelectedJob } = await import("../payment/open-selected-job.ts");
          return openSelectedJob(context, jobId, undefined, { signal, onlyLook: true });
        });
      }),
    done: () => done,
    async stop() {
      await running;
    },
  };
}

function perform(
  context: RequesterContext,
  facts: JobFacts,
  plan: KeeperPlan,
  signal: AbortSignal,
): Promise<{ readonly hash: Hex }> {
  const { client } = context;
  const job = { jobId: facts.jobId, terms: facts.terms, signal };
  switch (plan.action) {
    case "carry-commitments":
      return commitJobBySig(client, { ...job, commitments: plan.commitments });
    case "promote":
      return promoteSpares(client, job);
    case "carry-openings":
      return revealJob(client, { ...job, commitments: facts.commitments, openings: plan.openings });
    case "settle":
      return settleJob(client, job);
    default:
      return plan satisfies never;
  }
}
