import { type Hex, isQuorateError, Mutex, readTaskResults, type TaskResult } from "@quorate/core";
import { getBlockHead } from "../internal/head.ts";
import { type MapTask, packageOfTasks } from "../tasks/packageOfTasks.ts";
import { isOver, MOST_PER_JOB } from "../tasks/trial.ts";
import type { Selection } from "../trust/selectOffers.ts";
import type { JobWishes } from "./buildRequest.ts";
import { collectOffers } from "./collectOffers.ts";
import type { RequesterContext } from "./context.ts";
import type { ReceivedOffer } from "./examineOffer.ts";
import { fetchResult } from "./fetchResult.ts";
import { Gathering } from "./gathering.ts";
import type { MakePackageParameters, PreparedPackage } from "./makePackage.ts";
import { type OpenedJob, openSelectedJob } from "./openSelectedJob.ts";
import { openTogether, type SelectedJob } from "./openTogether.ts";
import { MAX_LABEL } from "./record.ts";
import { requestJob } from "./requestJob.ts";
import { resumeJob } from "./resumeJob.ts";
import { selectPanel } from "./selectPanel.ts";
import { watchJob } from "./watchJob.ts";

/** Parameters of `Requester.map`. */
export type MapParameters = Omit<MakePackageParameters, "packageKey"> & {
  readonly tasks: readonly MapTask[];
  /** Tasks of one job; the limits of the manifest are those of all of them together. Default 100. */
  readonly perJob?: number;
  /** For each job. */
  readonly wishes: JobWishes;
  /** For people; stays in the key store. Each of several jobs gets its number added. */
  readonly label?: string;
  /** Lets everybody read program, data and results, as `requestJob` says. Default false. */
  readonly public?: boolean;
  /** Jobs of an earlier call with the same tasks, by their number: they go on, and are paid once. */
  readonly jobs?: ReadonlyMap<number, Hex>;
  /** Numbers of jobs whose results you have: they are left out. */
  readonly done?: ReadonlySet<number>;
  /**
   * Numbers of tasks that would end their whole job, from `findStoppers`: nobody runs them, and they fail as a crash (`Trap`). Add one only
   * while its job isn't among `jobs`.
   */
  readonly leaveOut?: ReadonlySet<number>;
};

/** Options of `Requester.map`. */
export type MapOptions = {
  /** What was opened goes on without this process: store the jobs, and call again. */
  readonly signal?: AbortSignal;
  /** Jobs under way at a time. Default 8. */
  readonly atOnce?: number;
  /** How long offers for a job are awaited, milliseconds. Default 120,000. */
  readonly offersMs?: number;
  /** Is told each job before anything is paid for it, to store it; the payment waits for it. */
  readonly onJob?: (number: number, jobId: Hex) => void | Promise<void>;
  /** Is told each job once it's open, with what it holds in escrow, base units. */
  readonly onOpened?: (number: number, escrow: bigint) => void;
  /** Surrounds every opening, for example with a lock that other processes see. */
  readonly sending?: <T>(send: () => Promise<T>) => Promise<T>;
};

/** What became of the tasks of one job. */
export type MappedJob = {
  readonly number: number;
  /** Number of its first task, from 0. */
  readonly first: number;
  readonly jobId?: Hex;
} & (
  | {
      readonly results: readonly TaskResult[];
      /** What the job took in all, base units. */
      readonly cost: bigint;
      readonly error?: undefined;
    }
  | {
      readonly results?: undefined;
      /** What the job took all the same, if it's settled. */
      readonly cost?: bigint;
      /** Why there are none. Another call without this job among `jobs` asks again. */
      readonly error: unknown;
    }
);

type Options = MapOptions & { readonly secret?: Uint8Array | undefined };

const LEFT_OUT: TaskResult = { kind: "failed", cause: "Trap", exitCode: 0 };

/** Offers that come together with the one that fills the panel, milliseconds. */
const LINGER_MS = 2_000;
/** How long jobs that have their offers wait for the next one, to be opened with it. Milliseconds. */
const GATHER_MS = 6_000;

/**
 * Runs a program once for each of many tasks: cuts them into jobs, spreads these over the providers that are trusted, and gives each job's
 * results as they come. One job that fails leaves the others alone.
 *
 * @param context The requester's context.
 * @param parameters Program, tasks, wishes, earlier jobs.
 * @param options Signal, hooks.
 */
export async function* mapTasks(
  context: RequesterContext,
  parameters: MapParameters,
  options: Options,
): AsyncGenerator<MappedJob, void, undefined> {
  const { tasks, perJob = MOST_PER_JOB, jobs = new Map(), done: had = new Set() } = parameters;
  const { signal, atOnce = 8 } = options;
  const numbers = Array.from({ length: Math.ceil(tasks.length / perJob) }, (_, number) => number);
  const waiting = numbers.filter((number) => !had.has(number));
  const asking = [new Mutex(), new Mutex()];
  const opening = new Mutex();
  /** Jobs under way, by provider. */
  const busy = new Map<string, number>();
  const offered = new Gathering<OfferedJob>(
    (group) => opening.run(() => openGroup(context, group, options), signal),
    GATHER_MS,
  );
  const running = new Map<number, Promise<MappedJob>>();
  const start = (number: number): void => {
    const first = number * perJob;
    const running_ = runJob(context, parameters, options, {
      number,
      jobId: jobs.get(number),
      asking: asking[number % asking.length] as Mutex,
      offered,
      opening,
      busy,
    });
    running.set(
      number,
      running_.then(
        (done) => ({ number, first, ...done }),
        (error: unknown) => ({ number, first, error }),
      ),
    );
  };
  while (waiting.length > 0 || running.size > 0) {
    for (const number of waiting.splice(0, atOnce - running.size)) start(number);
    const done = await Promise.race(running.values());
    running.delete(done.number);
    signal?.throwIfAborted();
    yield done;
  }
}

type Place = {
  readonly number: number;
  readonly jobId: Hex | undefined;
  /** Providers make a requester few offers at a time: jobs that all ask at once might each get too few. */
  readonly asking: Mutex;
  readonly offered: Gathering<OfferedJob>;
  readonly opening: Mutex;
  readonly busy: Map<string, number>;
};

/** A job that has its offers. */
type OfferedJob = {
  readonly jobId: Hex;
  /** Selects its panel, whose providers count as busy from then on. Further calls give the same. */
  readonly select: () => Promise<Selection>;
};

async function runJob(
  context: RequesterContext,
  parameters: MapParameters,
  options: Options,
  place: Place,
): Promise<
  { readonly jobId?: Hex; readonly cost: bigint } & (
    | { readonly results: readonly TaskResult[] }
    | { readonly error: unknown }
  )
> {
  const own = tasksOfJob(parameters, place.number);
  if (own.every((task) => task === undefined)) return { cost: 0n, results: own.map(() => LEFT_OUT) };
  const { signal } = options;
  const call = signal === undefined ? {} : { signal };
  const taken: string[] = [];
  try {
    const jobId = await ensureOpen(context, parameters, options, place, taken);
    let cost = 0n;
    try {
      for await (const { money } of watchJob(context, jobId, call))
        cost = money.refunded === undefined ? 0n : money.escrow - money.refunded;
      signal?.throwIfAborted();
      const results = readTaskResults((await fetchResult(context, jobId, call)).bytes);
      for (const [at, task] of own.entries()) if (task === undefined) results.splice(at, 0, LEFT_OUT);
      return { jobId, cost, results };
    } catch (error) {
      if (isOver(error) || cost > 0n) return { jobId, cost, error };
      throw error;
    }
  } finally {
    for (const provider of taken) place.busy.set(provider, (place.busy.get(provider) ?? 1) - 1);
  }
}

/** Brings a job from wherever it stands to being open. Providers that it makes busy are added to `taken`. */
async function ensureOpen(
  context: RequesterContext,
  parameters: MapParameters,
  options: Options,
  { number, jobId: earlier, asking, offered, opening, busy }: Place,
  taken: string[],
): Promise<Hex> {
  const { signal, sending = (send) => send() } = options;
  const open = (jobId: Hex, selection?: Selection): Promise<OpenedJob> =>
    opening.run(() => sending(() => openSelectedJob(context, jobId, selection, signal && { signal })), signal);
  const tell = ({ jobId, escrow }: OpenedJob): Hex => {
    options.onOpened?.(number, escrow);
    return jobId;
  };
  const resumed = earlier === undefined ? undefined : await resumeJob(context, earlier, signal);
  if (resumed?.stage === "open" || resumed?.stage === "settled") return resumed.record.jobId;
  const record = resumed?.stage === "drafted" ? undefined : resumed?.record;
  const leftS = record === undefined ? 0 : record.request.expiry - (await getBlockHead(context.client)).timestamp;
  // After a crash, only another job's record may have the transaction that opens both. So a panel is kept while the market takes it.
  if (record?.selection !== undefined && (leftS > 0 || resumed?.stage === "opening")) {
    const opened = await open(record.jobId).catch(unlessRefused);
    if (opened !== undefined) return tell(opened);
  }
  let requested = leftS >= LEAST_LEFT_S ? record?.jobId : undefined;
  const take = (selection: Selection): Selection => {
    for (const { offer } of selection.chosen) {
      taken.push(offer.provider);
      busy.set(offer.provider, (busy.get(offer.provider) ?? 0) + 1);
    }
    return selection;
  };
  const ask = async (): Promise<OfferedJob> => {
    requested ??= await requestNext(context, parameters, options, number);
    const jobId = requested;
    const received = await offersFor(context, jobId, options);
    let panel: Promise<Selection> | undefined;
    const select = (): Promise<Selection> => {
      panel ??= selectIdle(context, jobId, received, busy).then(take);
      return panel;
    };
    return { jobId, select };
  };
  for (let attempt = 1; ; attempt += 1) {
    const { jobId, select } = await offered.add(() => asking.run(ask, signal));
    const trying = open(jobId, await select());
    const opened = await (attempt < MOST_PANELS ? trying.catch(unlessRefused) : trying);
    if (opened !== undefined) return tell(opened);
  }
}

/** Panels that are tried for one job: a provider's balance may cover the bond of each job, but not of all. */
const MOST_PANELS = 3;

/** After these, nothing is under way for the job, and other offers or a new request may do. */
const REFUSALS = ["OFFERS_REFUSED", "OFFER_DOUBTFUL", "BAD_OFFERS", "REQUEST_EXPIRED"];

function unlessRefused(error: unknown): undefined {
  if (!REFUSALS.some((code) => isQuorateError(error, code))) throw error;
}

/** Selects the panels of jobs, and opens those together that can be. */
async function openGroup(
  context: RequesterContext,
  group: readonly OfferedJob[],
  { signal, sending = (send) => send() }: Options,
): Promise<void> {
  const selected: SelectedJob[] = [];
  for (const { jobId, select } of group) {
    // A job hears of its own failure when it asks for its panel. The others go on.
    const selection = await select().catch(() => undefined);
    if (selection !== undefined) selected.push({ jobId, selection });
  }
  if (selected.length > 1) await sending(() => openTogether(context, selected, signal));
}

/** Time that a request has to have left to be gone on with, seconds. */
const LEAST_LEFT_S = 300;

async function requestNext(
  context: RequesterContext,
  parameters: MapParameters,
  { signal, secret, onJob }: Options,
  number: number,
): Promise<Hex> {
  const { wishes, tasks, perJob = MOST_PER_JOB, public: isPublic = false } = parameters;
  const count = Math.ceil(tasks.length / perJob);
  const part = count === 1 ? "" : ` (${number + 1}/${count})`;
  const label = parameters.label?.slice(0, MAX_LABEL - part.length).concat(part);
  const prepared = await prepare(context, parameters, number);
  const parts = { prepared, wishes, public: isPublic, ...(label === undefined ? {} : { label }) };
  const { jobId } = await requestJob(context, parts, { ...(signal && { signal }), secret });
  await onJob?.(number, jobId);
  return jobId;
}

/** Undefined for those that are left out. */
function tasksOfJob(
  { tasks, perJob = MOST_PER_JOB, leaveOut }: MapParameters,
  number: number,
): readonly (MapTask | undefined)[] {
  const first = number * perJob;
  return tasks.slice(first, first + perJob).map((task, at) => (leaveOut?.has(first + at) ? undefined : task));
}

async function prepare(context: RequesterContext, parameters: MapParameters, number: number): Promise<PreparedPackage> {
  const { shared } = parameters;
  const pkg = packageOfTasks(
    parameters,
    tasksOfJob(parameters, number).filter((task) => task !== undefined),
  );
  return await context.makePackage({ ...pkg, ...(shared === undefined ? {} : { shared }) });
}

/** Offers until the panel is full and no more come. */
async function offersFor(
  context: RequesterContext,
  jobId: Hex,
  { signal, offersMs = 120_000 }: MapOptions,
): Promise<readonly ReceivedOffer[]> {
  const quiet = new AbortController();
  const received: ReceivedOffer[] = [];
  let timer: ReturnType<typeof setTimeout> | undefined;
  const limit = signal === undefined ? quiet.signal : AbortSignal.any([signal, quiet.signal]);
  for await (const offer of collectOffers(context, jobId, { signal: limit, timeoutMs: offersMs })) {
    received.push(offer);
    clearTimeout(timer);
    if ((await selectPanel(context, jobId, received)).missing.length > 0) continue;
    timer = setTimeout(() => quiet.abort(), LINGER_MS);
  }
  clearTimeout(timer);
  signal?.throwIfAborted();
  return received;
}

/** The panel with the fewest other jobs of this call: the best offer alone would have all jobs wait for the same providers. */
async function selectIdle(
  context: RequesterContext,
  jobId: Hex,
  received: readonly ReceivedOffer[],
  busy: ReadonlyMap<string, number>,
): Promise<Selection> {
  const loads = [...new Set(received.map((item) => loadOf(item, busy)))].sort((a, b) => a - b);
  for (const most of loads) {
    const idle = received.filter((item) => loadOf(item, busy) <= most);
    const selection = await selectPanel(context, jobId, idle);
    if (selection.missing.length === 0) return selection;
  }
  return selectPanel(context, jobId, received);
}

function loadOf(item: ReceivedOffer, busy: ReadonlyMap<string, number>): number {
  return item.kind === "offer" ? (busy.get(item.offer.provider) ?? 0) : 0;
}
