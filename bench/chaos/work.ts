// The jobs and income checks of a chaos run. They go through the connection, and are judged by what the chain shows.
import assert from "node:assert/strict";
import { jobMarketAbi, queryMarketAbi } from "@quorate/abi";
import { type Hex, type JobFacts, JobStatus, nameOf, pause, RetryableError, Verdict } from "@quorate/core/internal";
import { checkReceipt } from "@quorate/receipt-check";
import { getJob } from "@quorate/sdk/actions";
import { checkCertificate } from "@quorate/sdk/certificates";
import type { JobRequest } from "@quorate/sdk/internal/node";
import { testPeople } from "@quorate/sdk/testing";
import { until } from "@quorate/testkit";
import { observeJobs } from "../../packages/devnet/src/observer.ts";
import { repeatIfRetryable } from "../lib/connect.ts";
import { computeExpected, sumProgram } from "../lib/job.ts";
import { type Phase, phases } from "./fault-kinds.ts";
import { type Requester, runConnected } from "./requesters.ts";
import { getUrls, type Site } from "./site.ts";

/** A request without its program. */
export type JobTerms = Omit<JobRequest, "program">;

/** How a settled job came out. */
export type JobOutcome = {
  readonly isAccepted: boolean;
  /** An accepted result that is not what the program computes. */
  readonly isWrong: boolean;
  /** Bonds lost for lateness or a conviction, although no provider lied against the majority. */
  readonly bondsLost: number;
  readonly secondPanels: number;
  /** Until `runJob` returned. */
  readonly seconds: number;
  /** For the log. */
  readonly summary: string;
};

/** A job under way. */
export type RunningJob = {
  reaches(phase: Phase): Promise<void>;
  readonly ending: Promise<JobOutcome>;
};

type Settlement = Pick<JobOutcome, "isAccepted" | "bondsLost" | "summary">;
type OnRetry = (text: string) => void;

/** Maximum duration of a job or a check, including a job's windows. */
const TIMEOUT_MS = 600_000;
const POLL_MS = 250;
const SEATS = 3;

/**
 * Runs a job, and has a third party check its certificate.
 *
 * @param count - Number of steps that the program computes.
 */
export function startJob(
  site: Site,
  terms: JobTerms,
  count: number,
  onRetry: OnRetry,
  requester: Requester = runConnected,
): RunningJob {
  const signal = AbortSignal.timeout(TIMEOUT_MS);
  const files = { ...sumProgram.files, ...terms.files };
  const request = { ...sumProgram, ...terms, files, args: [`${count}`] };

  /** In the order in which they were requested. */
  const jobIds = new Set<Hex>();
  let secondPanels = 0;
  const onEvent = (event: { readonly type: string; readonly jobId: Hex }): void => {
    jobIds.add(event.jobId);
    if (event.type === "secondPanel") secondPanels = 1;
  };

  async function run(): Promise<JobOutcome> {
    const begun = performance.now();
    const output = await requester(site, request, { signal, onEvent, onRetry }).catch(async (error: unknown) => {
      const settlement = await readSettlements(site, jobIds);
      if (settlement?.isAccepted !== false) throw error;
    });
    const seconds = (performance.now() - begun) / 1_000;

    if (output) await repeatIfRetryable(() => verifyJob(site, output.jobId, signal), signal, onRetry);

    // A reorg may have taken the settlement back for a moment.
    const settlement = await until(() => readSettlements(site, jobIds), { what: "the settlement", everyMs: 1_000 });
    const isWrong = !!output && output.text !== `${computeExpected(count)}\n`;
    return { ...settlement, seconds, secondPanels, isWrong };
  }

  let isOver = false;
  return {
    ending: run().finally(() => {
      isOver = true;
    }),
    async reaches(phase) {
      for (; !isOver; await pause(POLL_MS)) {
        const jobId = [...jobIds].at(-1);
        const reached = jobId && (await readPhase(site, jobId).catch(() => undefined));
        if (reached !== undefined && phases.indexOf(reached) >= phases.indexOf(phase)) return;
      }
    },
  };
}

async function readPhase({ market }: Site, jobId: Hex): Promise<Phase> {
  const { status, phase, committed } = await getJob({ public: market.client, ...market.deployment }, { jobId });
  if (phase === "none") return "requested";
  if (phase !== "open" || status === JobStatus.Accepted || status === JobStatus.Inconclusive) return "settled";
  if (committed === 0) return "opened";
  return committed.toString(2).replaceAll("0", "").length < SEATS ? "committing" : "revealing";
}

/** Judges all panels that a call paid for, so that a second one can't hide that the first had no result. */
async function readSettlements({ market }: Site, jobIds: ReadonlySet<Hex>): Promise<Settlement | undefined> {
  const jobs = await observeJobs(market.client, market.deployment.market, market.deployment.fromBlock);
  const panels = jobs.filter(({ facts }) => jobIds.has(facts.jobId)).map(({ facts }) => judgePanel(market, facts));
  if (panels.length === 0 || !panels.every((panel) => panel !== undefined)) return undefined;

  return {
    isAccepted: panels.every(({ isAccepted }) => isAccepted),
    bondsLost: panels.reduce((sum, { bondsLost }) => sum + bondsLost, 0),
    summary: panels.map(({ summary }) => summary).join(", and then "),
  };
}

function judgePanel(market: Site["market"], facts: JobFacts): Settlement | undefined {
  if (facts.settled === undefined) return undefined;

  const verdicts = facts.settled.results.map(({ verdict }) => verdict);
  const lost = verdicts.filter(
    (each) => each === Verdict.Fault || (each === Verdict.Late && facts.openings.length > 0),
  );
  const seats = facts.terms.places.map(
    ({ provider }, place) => `${market.nameOf(provider)} ${nameOf(Verdict, verdicts[place] ?? 0)}`,
  );
  return { isAccepted: BigInt(facts.settled.resultHash) !== 0n, bondsLost: lost.length, summary: seats.join(", ") };
}

async function verifyJob({ requester, checker, market }: Site, jobId: Hex, signal: AbortSignal): Promise<void> {
  const certificate = await requester.connection.certify(jobId, { signal });
  const accepts = { chainId: market.deployment.chainId, market: market.deployment.market };
  requireAccepted(await checkCertificate(certificate, { accepts, rpc: getUrls(checker.links.chain), signal }));
}

/** Asks about a test person's income, and has a third party check the receipt. Throws unless the answer is right. */
export async function runCheck(site: Site, answerAs: "above" | "below", onRetry: OnRetry): Promise<void> {
  const { connection } = site.requester;
  const signal = AbortSignal.timeout(TIMEOUT_MS);
  const repeat = <T>(call: () => Promise<T>): Promise<T> => repeatIfRetryable(call, signal, onRetry);
  const request = {
    id: crypto.randomUUID(),
    statement: { attribute: "annual income", atLeast: "100000 USD" },
    identityDocument: testPeople[answerAs],
    providerUrl: site.dataProvider?.url,
    maxPrice: "1",
    answerAs,
  };

  await repeat(() => connection.startCheck(request, { signal }));
  const { status, receipt, accepts } = await repeat(() => connection.finishCheck(request.id, { signal }));
  assert.ok(
    accepts && status === (answerAs === "above" ? "yes" : "no"),
    `"${status}" for an income ${answerAs} the bar`,
  );
  if (status === "no") return;

  const rpc = getUrls(site.checker.links.chain);
  await repeat(async () => requireAccepted(await checkReceipt(receipt, { accepts, rpc, signal })));
}

/** A checker reports a chain that doesn't answer in its verdict, which asks the reader to try again. */
function requireAccepted({ verdict, sentence }: { readonly verdict: string; readonly sentence: string }): void {
  if (verdict === "unknown") throw new RetryableError("NODE_UNREACHABLE", sentence);
  assert.equal(verdict, "accepted", sentence);
}

/** Counts the jobs and the questions that have been paid for on chain. */
export async function countPayments({ market: { client } }: Site): Promise<Record<"jobs" | "checks", number>> {
  const jobs = await client.getContractEvents({ abi: jobMarketAbi, eventName: "JobOpened", fromBlock: 0n });
  const checks = await client.getContractEvents({ abi: queryMarketAbi, eventName: "QuestionAsked", fromBlock: 0n });
  return { jobs: jobs.length, checks: checks.length };
}
