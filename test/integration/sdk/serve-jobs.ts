// Scripted providers that serve jobs by themselves. A script says what they ask, and what they answer.
import assert from "node:assert/strict";
import { jobMarketAbi } from "@quorate/abi";
import {
  type Address,
  cidOfPackage,
  encodeFailure,
  FailureCause,
  type Hex,
  jobIdOf,
  Mutex,
  Outcome,
  openingOf,
  openPackage,
  type Package,
  type Request,
  readPackageRoot,
  readSharedFile,
  termsOf,
  utf8,
} from "@quorate/core/internal";
import { runPackage } from "@quorate/sandbox";
import { getJob, revealJob } from "@quorate/sdk/internal/actions";
import { until } from "@quorate/testkit";
import { REQUESTS_TOPIC, type RelayClient } from "@quorate/wire/internal";
import { type GetContractEventsReturnType, getAbiItem } from "viem";
import type { Chain } from "./fixture.ts";
import { placed, type ScriptedProvider } from "./scripted-provider.ts";

export type OpenedJob = GetContractEventsReturnType<typeof jobMarketAbi, "JobOpened", true>[number]["args"];

type Market = { readonly chain: Chain; readonly relays: RelayClient; readonly providers: readonly ScriptedProvider[] };

/** A provider's place in an open job. */
type Place = {
  readonly provider: ScriptedProvider;
  readonly panel: readonly Address[];
  fetchPackage(): Promise<Package>;
};

/** What a provider votes for, and what it delivers. */
type Answer = {
  readonly result: Uint8Array | "report";
  readonly outcome?: Outcome;
  readonly delivery?: Uint8Array | undefined;
};

type Script = {
  /** Default: every provider offers at its usual price. */
  offer?(provider: ScriptedProvider, job: { jobId: Hex; request: Request }): Promise<void>;
  readonly voters: "seats" | "all";
  /** Undefined leaves the job open. */
  answer(place: Place): Promise<Answer | undefined>;
  /** Runs before the results are delivered. */
  onSettled?(jobId: Hex): Promise<void>;
};

/** The index of the account that settles jobs. */
const SETTLER = 9;

/** What a provider does instead of the honest thing, in one job. */
export type Misbehave = (job: {
  readonly provider: Address;
  readonly pkg: Package;
  readonly panel: readonly Address[];
}) =>
  | { readonly runs?: Package; readonly reports?: boolean; readonly withholds?: boolean; readonly abandons?: boolean }
  | undefined;

/** Serves requests by running their programs, until the signal aborts. */
export function serveConcurrently(
  chain: Chain,
  relays: RelayClient,
  providers: readonly ScriptedProvider[],
  signal: AbortSignal,
  misbehave?: Misbehave,
): Promise<void> {
  return serve({ chain, relays, providers }, signal, {
    voters: "all",
    async answer({ provider, panel, fetchPackage }) {
      const pkg = await fetchPackage();
      const fault = misbehave?.({ provider: provider.address, pkg, panel }) ?? {};
      if (fault.abandons) return undefined;

      const run = fault.reports ? undefined : await runPackage(fault.runs ?? pkg);

      if (run?.kind === "failed") return { result: encodeFailure(run), outcome: Outcome.Failed };
      if (run?.kind !== "ok") return { result: "report" };
      return { result: run.output, delivery: fault.withholds ? undefined : run.output };
    },
    async onSettled(jobId) {
      const { phase } = await getJob(chain.client(SETTLER), { jobId });
      if (misbehave === undefined) assert.equal(phase, "accepted");
    },
  });
}

/** What a provider does in every job: any other text is the result that it claims and delivers. */
export type Behavior = "report" | "fail" | "offline" | { readonly withholds: string } | (string & {});

/** Serves requests without running them. Provider n asks 1,000 × (n + 1) base units, and behaves as `behaviors[n]`. */
export function serveWithFaults(
  chain: Chain,
  relays: RelayClient,
  providers: readonly ScriptedProvider[],
  behaviors: readonly Behavior[],
  signal: AbortSignal,
): Promise<void> {
  const getBehavior = (provider: ScriptedProvider): Behavior => behaviors[providers.indexOf(provider)] ?? "offline";

  return serve({ chain, relays, providers }, signal, {
    voters: "seats",
    async offer(provider, job) {
      const price = BigInt(providers.indexOf(provider) + 1) * 1_000n;
      if (getBehavior(provider) !== "offline") await provider.offer(job, { price });
    },
    async answer({ provider }) {
      const behavior = getBehavior(provider);
      if (typeof behavior !== "string") return { result: utf8(behavior.withholds) };

      const delivery = utf8(behavior);
      if (behavior !== "fail") return { result: behavior === "report" ? "report" : delivery, delivery };

      const result = encodeFailure({ cause: FailureCause.NonZeroExit, exitCode: 3 });
      return { result, outcome: Outcome.Failed, delivery };
    },
  });
}

/** Each request gets its offers at once. One that is never opened holds up nothing. */
async function serve(market: Market, signal: AbortSignal, script: Script): Promise<void> {
  const { chain, relays, providers } = market;
  const sending = new Mutex();
  const jobs: Promise<void>[] = [];

  const take = async (request: Request | undefined): Promise<void> => {
    if (request === undefined) return;
    const job = { jobId: jobIdOf(request, chain.domain), request };
    for (const provider of providers) await (script.offer?.(provider, job) ?? provider.offer(job));

    const opened = await waitForOpening(chain, job.jobId, signal);
    if (opened) await sending.run(() => completeJob(market, request, opened, script));
  };

  let announced = 0;
  for await (const envelope of relays.subscribe(REQUESTS_TOPIC, { signal })) {
    if (envelope.kind === "request") jobs.push(take(envelope.body.request));
    // Relays get the requirements just before a request is announced on chain.
    if (envelope.kind === "requirements") jobs.push(waitForAnnouncement(chain, announced++, signal).then(take));
  }
  await Promise.all(jobs);
}

/** Waits for the market's announcement with this index; undefined if the signal comes first. */
async function waitForAnnouncement(chain: Chain, index: number, signal: AbortSignal): Promise<Request | undefined> {
  const event = getAbiItem({ abi: jobMarketAbi, name: "JobAnnounced" });
  const { request } = await until(
    async () => {
      const logs = await chain.public.getLogs({ address: chain.domain.market, event, fromBlock: 0n, strict: true });
      return logs.length > index || signal.aborted ? { request: logs[index]?.args.request } : undefined;
    },
    { timeoutMs: 60_000, everyMs: 100, what: "the request to be announced" },
  );
  return request;
}

/** Undefined if the signal comes first: a request that was replaced is never opened. */
async function waitForOpening(chain: Chain, jobId: Hex, signal: AbortSignal): Promise<OpenedJob | undefined> {
  const event = getAbiItem({ abi: jobMarketAbi, name: "JobOpened" });
  const filter = { address: chain.domain.market, event, args: { jobId }, fromBlock: 0n, strict: true } as const;
  const [log] = await until(
    async () => {
      const logs = await chain.public.getLogs(filter);
      return logs.length > 0 || signal.aborted ? logs : undefined;
    },
    { timeoutMs: 3_600_000, everyMs: 100, what: "the job to be opened" },
  );
  return log?.args;
}

/** Commits each voter's answer, settles the job, and delivers the results. */
export async function completeJob(
  { chain, relays, providers }: Market,
  request: Request,
  { jobId, spares, places, keyWraps }: OpenedJob,
  script: Script,
): Promise<void> {
  const terms = termsOf(request, spares, places);
  const panel = places.map(({ provider }) => provider);
  const voters = script.voters === "all" ? panel : panel.slice(0, request.seats);

  const committed = [];
  for (const [place, address] of voters.entries()) {
    const provider = providers.find((each) => each.address === address) ?? assert.fail(`${address} is unknown`);
    const key = await provider.unwrap(jobId, keyWraps[place] as Hex);
    const answer = await script.answer({ provider, panel, fetchPackage: () => downloadPackage(relays, request, key) });
    if (answer === undefined) return;

    const vote = provider.vote(jobId, key, answer.result, answer.outcome);
    await provider.commit(terms, place, vote);
    committed.push({ provider, place, vote, delivery: answer.delivery });
  }

  const votes = committed.map(({ place, vote }) => [place, vote] as const);
  const openings = votes.map(([place, vote]) => openingOf(place, vote));
  await revealJob(chain.client(SETTLER), { jobId, terms, commitments: placed(votes, chain), openings });
  await script.onSettled?.(jobId);

  for (const { provider, place, delivery } of committed)
    if (delivery) await provider.deliver({ jobId, request }, place, delivery);
}

async function downloadPackage(relays: RelayClient, request: Request, key: Uint8Array): Promise<Package> {
  const { packageHash, contentHash } = request;
  const root = await relays.getBlock(cidOfPackage(packageHash));
  const leaves = await Promise.all(readPackageRoot(packageHash, root).leaves.map((cid) => relays.getBlock(cid)));
  const { manifest, files } = openPackage({ packageHash, contentHash, root, leaves }, key);

  const whole = new Map(files);
  for (const [name, file] of Object.entries(manifest.shared ?? {}))
    whole.set(name, await readSharedFile(file, (cid) => relays.getBlock(cid)));
  return { manifest, files: whole };
}
