import { jobMarketAbi } from "@quorate/abi";
import {
  type Address,
  cidOfPackage,
  encodeFailure,
  type Hex,
  jobIdOf,
  Mutex,
  Outcome,
  openingOf,
  openPackage,
  type Package,
  type PlacedCommitment,
  type Request,
  readPackageRoot,
  readSharedFile,
  termsOf,
  type Vote,
} from "@quorate/core";
import { runPackage } from "@quorate/sandbox";
import { getJob, revealJob } from "@quorate/sdk";
import { until } from "@quorate/testkit";
import { REQUESTS_TOPIC, type RelayClient } from "@quorate/wire";
import { getAbiItem } from "viem";
import type { Chain } from "./fixture.ts";
import { placed, type ScriptedProvider } from "./scripted-provider.ts";

type Seated = {
  readonly provider: ScriptedProvider;
  readonly place: number;
  readonly vote: Vote;
  readonly output: Uint8Array | undefined;
};

/** What a provider does instead of the honest thing, in one job. */
export type Misbehave = (job: {
  readonly provider: Address;
  readonly pkg: Package;
  readonly panel: readonly Address[];
}) => { readonly runs?: Package; readonly reports?: boolean; readonly withholds?: boolean } | undefined;

/** Serves requests honestly until the signal ends it. Each gets its offers at once. Jobs that are never opened hold up nothing. */
export async function serveConcurrently(
  chain: Chain,
  relays: RelayClient,
  providers: readonly ScriptedProvider[],
  signal: AbortSignal,
  misbehave?: Misbehave,
): Promise<void> {
  const sending = new Mutex();
  const jobs: Promise<unknown>[] = [];
  const take = async (request: Request | undefined): Promise<void> => {
    if (request === undefined) return;
    const opened = await offerFor(chain, providers, request, signal);
    if (opened) await sending.run(() => compute(chain, relays, providers, request, opened, misbehave));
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

type Opened = NonNullable<Awaited<ReturnType<typeof offerFor>>>;

/** Offers, and waits until the job is open; undefined if the signal comes first. */
async function offerFor(chain: Chain, providers: readonly ScriptedProvider[], request: Request, signal?: AbortSignal) {
  const jobId = jobIdOf(request, chain.domain);
  for (const provider of providers) await provider.offer({ jobId, request });
  const { opened } = await until(
    async () => {
      const [log] = await chain.public.getLogs({
        address: chain.domain.market,
        event: getAbiItem({ abi: jobMarketAbi, name: "JobOpened" }),
        args: { jobId },
        fromBlock: 0n,
        strict: true,
      });
      return log === undefined && signal?.aborted !== true ? undefined : { opened: log?.args };
    },
    // A request that was replaced is never opened.
    { timeoutMs: signal === undefined ? 60_000 : 3_600_000, everyMs: 100, what: "the job to be opened" },
  );
  return opened;
}

async function compute(
  chain: Chain,
  relays: RelayClient,
  providers: readonly ScriptedProvider[],
  request: Request,
  opened: Opened,
  misbehave?: Misbehave,
): Promise<Hex> {
  const { jobId } = opened;
  const terms = termsOf(request, opened.spares, opened.places);
  const seated: Seated[] = [];
  for (const [place, { provider: address }] of opened.places.entries()) {
    const provider = providers.find((item) => item.address === address);
    if (provider === undefined) throw new Error(`${address} is not one of the providers`);
    const key = await provider.unwrap(jobId, opened.keyWraps[place] as Hex);
    const root = await relays.getBlock(cidOfPackage(request.packageHash));
    const leaves = await Promise.all(
      readPackageRoot(request.packageHash, root).leaves.map((cid) => relays.getBlock(cid)),
    );
    const { packageHash, contentHash } = request;
    const { manifest, files } = openPackage({ packageHash, contentHash, root, leaves }, key);
    const whole = new Map(files);
    for (const [name, file] of Object.entries(manifest.shared ?? {}))
      whole.set(name, await readSharedFile(file, (cid) => relays.getBlock(cid)));
    const pkg = { manifest, files: whole };
    const fault = misbehave?.({ provider: address, pkg, panel: opened.places.map((each) => each.provider) }) ?? {};
    const run = fault.reports ? undefined : await runPackage(fault.runs ?? pkg);
    const output = run?.kind === "ok" ? run.output : undefined;
    const vote =
      run?.kind === "failed"
        ? provider.vote(jobId, key, encodeFailure(run), Outcome.Failed)
        : provider.vote(jobId, key, output ?? "report");
    await provider.commit(terms, place, vote);
    seated.push({ provider, place, vote, output: fault.withholds ? undefined : output });
  }
  const commitments: PlacedCommitment[] = placed(
    seated.map(({ place, vote }) => [place, vote] as const),
    chain,
  );
  const openings = seated.map(({ place, vote }) => openingOf(place, vote));
  await revealJob(chain.client(9), { jobId, terms, commitments, openings });
  const { phase } = await getJob(chain.client(9), { jobId });
  if (phase !== "accepted" && misbehave === undefined) throw new Error(`the job is ${phase}`);
  for (const { provider, place, output } of seated)
    if (output) await provider.deliver({ jobId, request }, place, output);
  return jobId;
}
