// Runs a job to completion, retrying whatever fails.
import { setTimeout as wait } from "node:timers/promises";
import { type Hex, isQuorateError, JobStatus, nameOf, type Package, QuorateError, Verdict } from "@quorate/core";
import { newestEngine } from "@quorate/sandbox";
import { getJob } from "@quorate/sdk/actions";
import type { JobOptions } from "@quorate/sdk/jobs";
import { makePackage, type ReceivedOffer } from "@quorate/sdk/steps";
import { observeJobs } from "../../packages/devnet/src/observer.ts";
import { type Phase, phases } from "../chaos/fault-kinds.ts";
import type { Site } from "../chaos/site.ts";

/** Job options without the token. */
export type BenchJobOptions = Omit<JobOptions, "token"> & { readonly seats: number };

/** How a job came out, as the chain shows it. */
export type JobOutcome = {
  readonly isAccepted: boolean;
  /** An accepted result that is not what the program computes. */
  readonly isWrong: boolean;
  /** Bonds lost for lateness or a conviction, although everyone was honest. */
  readonly bondsLost: number;
  /** For the log. */
  readonly summary: string;
};

/** A job under way. */
export type RunningJob = {
  reaches(phase: Phase): Promise<void>;
  readonly ending: Promise<JobOutcome>;
};

/** Maximum duration of a job, including both windows. */
const TIMEOUT_MS = 600_000;
const PAUSE_MS = 1_000;
const RESULT_MS = 90_000;
const OFFERS_MS = 20_000;

/** Computes a sum in as many steps as its argument says. */
const source = `export default ({ args }) => {
  let sum = 0;
  for (let number = 1; number <= Number(args[0]); number += 1) sum = (sum * 31 + number) % 1000003;
  return { sum };
};`;

/** Packages the program that chaos runs and benchmarks use. */
export const sumPackage: Package = {
  manifest: {
    version: 1,
    engine: newestEngine("quickjs"),
    program: "sum.js",
    args: [],
    env: {},
    limits: { fuel: 100_000_000, memoryBytes: 33_554_432, outputBytes: 4_096, wallTimeMs: 20_000 },
  },
  files: new Map([["sum.js", new TextEncoder().encode(source)]]),
};

/** Computes the result of {@link sumPackage} independently. */
export function computeExpected(count: number): string {
  const sum = Array.from({ length: count }, (_, index) => BigInt(index + 1)).reduce(
    (total, number) => (total * 31n + number) % 1_000_003n,
    0n,
  );
  return JSON.stringify({ sum: Number(sum) });
}

/**
 * Requests a job, opens it with whoever offers, and follows it to the end.
 *
 * @param count - Number of steps that the program computes.
 * @param onTrouble - Receives the errors that the requester runs into.
 */
export function runJob(
  site: Site,
  jobOptions: BenchJobOptions,
  count: number,
  onTrouble: (text: string) => void,
): RunningJob {
  const deadline = performance.now() + TIMEOUT_MS;
  let jobId: Hex | undefined;
  let reached: Phase | undefined;
  const told = new Set<string>();
  const waiting = new Set<() => void>();
  const arrive = (phase: Phase): void => {
    reached = phase;
    for (const wake of waiting) wake();
  };
  const { client, deployment } = site.market;
  const chain = { public: client, ...deployment };

  /** The job's phase according to the chain itself. */
  async function getPhase(id: Hex): Promise<Phase> {
    const { status, phase, committed } = await getJob(chain, { jobId: id });
    if (phase === "none") return "requested";
    if (phase !== "open" || status === JobStatus.Accepted || status === JobStatus.Inconclusive) return "settled";
    if (committed === 0) return "opened";
    return committed.toString(2).replaceAll("0", "").length < jobOptions.seats ? "committing" : "revealing";
  }

  async function patiently<T>(step: () => Promise<T>, untilMs = deadline): Promise<T> {
    for (;;) {
      try {
        return await step();
      } catch (error) {
        if (performance.now() > untilMs) throw error;
        reportOnce(error);
        await wait(PAUSE_MS);
      }
    }
  }

  /** Reports each distinct message once. */
  function reportOnce(error: unknown): void {
    const [text] = (isQuorateError(error) ? error.message : String(error)).split("\n", 1);
    if (text === undefined || told.has(text)) return;
    told.add(text);
    onTrouble(text);
  }

  async function open(): Promise<void> {
    const { manifest, files } = sumPackage;
    const prepared = makePackage({ manifest: { ...manifest, args: [String(count)] }, files });
    const requested = await patiently(() =>
      site.requester.requestJob({ prepared, wishes: { ...jobOptions, token: deployment.token }, label: "chaos" }),
    );
    jobId = requested.jobId;
    const id = jobId;
    arrive("requested");
    await patiently(async () => {
      const { stage } = await site.requester.resume(id);
      if (stage === "open" || stage === "settled") return;
      if (stage === "opening") {
        await site.requester.openJob(id);
        return;
      }
      const offers: ReceivedOffer[] = [];
      const providers = new Set<string>();
      for await (const offer of site.requester.collectOffers(id, { timeoutMs: OFFERS_MS })) {
        offers.push(offer);
        if (offer.kind === "offer" && offer.judgement.accepted) providers.add(offer.offer.provider);
        if (providers.size === site.organizations.length) break;
      }
      await site.requester.openJob(id, await site.requester.selectOffers(id, offers));
    });
  }

  /** Watches the job as the web app or CLI would, retrying on errors. */
  async function watch(id: Hex, signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      try {
        for await (const _ of site.requester.watchJob(id, { signal }));
        return;
      } catch (error) {
        reportOnce(error);
        await wait(PAUSE_MS);
      }
    }
  }

  async function run(): Promise<JobOutcome> {
    await open();
    const id = jobId as Hex;
    const watching = new AbortController();
    const watched = watch(id, watching.signal);
    while (reached !== "settled" && performance.now() < deadline) {
      const phase = await getPhase(id).catch(() => reached as Phase);
      if (phases.indexOf(phase) > phases.indexOf(reached as Phase)) arrive(phase);
      await wait(PAUSE_MS / 4);
    }
    const job = await patiently(async () => {
      const jobs = await observeJobs(client, deployment.market, deployment.fromBlock);
      const found = jobs.find(({ facts }) => facts.jobId === id);
      if (found?.facts.settled === undefined)
        throw new QuorateError("CHAOS_STUCK", `The chain took back the settlement of job ${id}.`);
      return found;
    });
    watching.abort();
    await watched;
    const { settled, openings, terms } = job.facts;
    const results = settled?.results ?? [];
    const isAccepted = !/^0x0*$/.test(settled?.resultHash ?? "0x");
    const verdicts = results.map(({ verdict }) => verdict);
    const bondsLost = verdicts.filter(
      (verdict) => verdict === Verdict.Fault || (verdict === Verdict.Late && openings.length > 0),
    ).length;
    const isWrong = isAccepted && (await resultOf(id)) !== computeExpected(count);
    return {
      isAccepted,
      isWrong,
      bondsLost,
      summary: terms.places
        .map(({ provider }, place) => `${site.market.nameOf(provider)} ${nameOf(Verdict, verdicts[place] ?? 0)}`)
        .join(", "),
    };
  }

  async function resultOf(id: Hex): Promise<string> {
    const until = performance.now() + RESULT_MS;
    const { bytes } = await patiently(() => site.requester.fetchResult(id, { timeoutMs: OFFERS_MS }), until);
    return new TextDecoder().decode(bytes).trim();
  }

  const ending = run().finally(() => arrive("settled"));
  return {
    ending,
    async reaches(phase) {
      while (reached === undefined || phases.indexOf(reached) < phases.indexOf(phase)) {
        await new Promise<void>((resolve) => {
          waiting.add(resolve);
        });
      }
    },
  };
}
