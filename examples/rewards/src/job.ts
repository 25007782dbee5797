// Gets a registered job whose result the distributor takes. One command pays for at most one.
import { rewardDistributorAbi as abi } from "quorate/abi";
import { termsOf } from "quorate/core";
import { checkRewardJob } from "quorate/sdk";
import { cancelJob, estimateJob, gatherOffers, type JobEstimate, waitForSettlement } from "quorate/sdk/jobs";
import type { Address, Hex } from "viem";
import { type State, send } from "./distributor.ts";
import { type FoundJob, findJobs, readJob, readPanel } from "./find-jobs.ts";
import type { List } from "./lists.ts";
import { ensureDeposit, pay, readNonce, resumePayment } from "./payment.ts";
import { formatAmount, formatTime, type Payout, parseAmount } from "./project.ts";

/** After this many seconds, a job's default windows are over. */
const JOB_LIFETIME_S = 3 * 3_600;

/** @param excluded The disputed job's providers, if this job answers an objection. */
export async function getCorrectJob(
  payout: Payout,
  state: State,
  list: List,
  excluded: readonly Address[] = [],
): Promise<Hex> {
  await finishOwnJobs(payout, list);

  const nonce = await readNonce(payout);
  const jobs = await findJobs(payout, list, state.batches.at(-1)?.executedAt ?? 0);
  const eligible = jobs.filter(({ panel }) => panel?.voters.every((voter) => !excluded.includes(voter)));
  const correct = eligible.find(({ status }) => status === "correct");
  if (correct !== undefined) return correct.jobId;

  // A stranger's job might be made to hang, so only this key's is waited for.
  const isRunning = ({ status, panel, openedAt }: FoundJob): boolean =>
    status === "open" && panel?.requester === payout.quorate.address && state.now < openedAt + JOB_LIFETIME_S;
  const running = eligible.find(isRunning);
  if (running !== undefined) {
    const until = formatTime(running.openedAt + JOB_LIFETIME_S);
    throw new Error(
      `Another machine paid for job ${running.jobId}. Repeat this command when it has settled, or after ${until}.`,
    );
  }

  for (const { jobId } of jobs.filter(({ panel }) => panel === undefined))
    console.log(`Job ${jobId} can't be used: it settled before it was registered, or its proposal was dropped.`);

  const avoid = jobs.flatMap(({ status, panel }) => (status === "failed" ? (panel?.voters ?? []) : []));
  const jobId = await openJob(payout, list, { excluded, avoid, nonce });
  await registerAndWait(payout, jobId);

  const job = await readJob(payout, list, jobId);
  if (job?.status === "correct" && job.panel !== undefined) return jobId;

  const reason = job?.status === "correct" ? "settled before it was registered" : "didn't give this list's root";
  throw new Error(
    `Job ${jobId} ${reason}, so it wasn't used. The rewards are untouched. To pay for another: npm start`,
  );
}

/** The terms of a job that leaves enough providers to answer an objection, and what it can cost. */
export async function estimateRewardJob(payout: Payout, list: List, isAnswer = false): Promise<JobEstimate> {
  const { client, distributor, feeToken, settings } = payout;
  const contract = { address: distributor, abi } as const;
  const quorum = await client.public.readContract({ ...contract, functionName: "quorum" });
  const maxVoters = Number(await client.public.readContract({ ...contract, functionName: "maxVoters" }));

  const seats = isAnswer ? quorum : Math.min(maxVoters, 2 * quorum - 1);
  const panel = { quorum, seats, spares: seats < maxVoters ? 1 : 0 };
  const options = { ...panel, token: feeToken.address, priceCeiling: parseAmount(settings.maxPrice, feeToken) };
  return await estimateJob(payout.jobs, { package: list.prepared.package, options, secondPanel: false });
}

/** Takes up what an interrupted command left: an unpaid request is canceled, and a paid job is finished. */
async function finishOwnJobs(payout: Payout, list: List): Promise<void> {
  const { requester } = payout.jobs;

  for (const { jobId, request, canceledAt } of await requester.listJobs()) {
    if (request.contentHash !== list.prepared.contentHash || canceledAt !== undefined) continue;

    const { stage } = await requester.resume(jobId);
    if (stage === "settled") continue;

    const isOpen = stage === "open" || (stage === "opening" && (await resumePayment(payout, jobId)));
    await (isOpen ? registerAndWait(payout, jobId) : cancelJob(payout.jobs, jobId));
  }
}

type JobToOpen = {
  readonly excluded: readonly Address[];
  readonly avoid: readonly Address[];
  /** The key's nonce before the search that found no job. */
  readonly nonce: number;
};

async function openJob(payout: Payout, list: List, { excluded, avoid, nonce }: JobToOpen): Promise<Hex> {
  const { quorate, client, distributor, feeToken } = payout;
  const { requester } = payout.jobs;
  const { options: wishes, maxCost } = await estimateRewardJob(payout, list, excluded.length > 0);
  const paymentNonce = (await ensureDeposit(payout, maxCost)) ? await readNonce(payout) : nonce;

  // The SDK gives a package a new key if it has seen that very array before.
  const prepared = { ...list.prepared, packageKey: Uint8Array.from(list.prepared.packageKey) };
  const { jobId, request } = await requester.requestJob({ prepared, wishes, label: list.path });
  console.log(`Requested job ${jobId}, for at most ${formatAmount(maxCost, feeToken)}.`);

  const { received, selection } = await gatherOffers(payout.jobs, jobId, {
    exclude: excluded,
    avoid,
    minSeats: wishes.seats,
  });
  if (!selection.complete) {
    const causes = await requester.diagnoseOffers(jobId, received, { format: quorate.formatAmount });
    await cancelJob(payout.jobs, jobId);
    throw new Error(
      [
        "Too few of the distributor's providers made an offer. Nothing was paid.",
        ...causes.map(({ message }) => message),
      ].join("\n"),
    );
  }

  await checkRewardJob(client, { distributor, request, selection });
  await pay(payout, { jobId, request, selection }, paymentNonce);
  console.log("Paid for the job.");
  return jobId;
}

async function registerAndWait(payout: Payout, jobId: Hex): Promise<void> {
  const { requester } = payout.jobs;
  const { request, selection } = (await requester.resume(jobId)).record;

  if (selection !== undefined && (await readPanel(payout, jobId)) === undefined) {
    await send(payout, "register", [request, termsOf(request, selection.spares, selection.offers)]).catch(
      async (error: unknown) => {
        const isStillDue = (await requester.resume(jobId)).stage === "open" && !(await readPanel(payout, jobId));
        if (isStillDue) throw error;
      },
    );
  }
  if ((await readPanel(payout, jobId)) !== undefined) console.log("The job is registered. Waiting for the providers.");

  await waitForSettlement(payout.jobs, jobId);
}
