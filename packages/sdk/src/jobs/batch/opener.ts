import { getChainTimeouts } from "@quorate/chain";
import { type Address, type Hex, isQuorateError, Mutex } from "@quorate/core";
import { getBlockHead } from "../../internal/head.ts";
import { Batcher } from "../../requester/batcher.ts";
import { collectOffers } from "../../requester/collect-offers.ts";
import type { RequesterContext } from "../../requester/context.ts";
import type { ReceivedOffer } from "../../requester/examine-offer.ts";
import { type OpenedJob, openSelectedJob } from "../../requester/open-selected-job.ts";
import { openTogether, type SelectedJob } from "../../requester/open-together.ts";
import { requireRecord } from "../../requester/recover-job.ts";
import { resumeJob } from "../../requester/resume-job.ts";
import { selectPanel } from "../../requester/select-panel.ts";
import type { Selection } from "../../trust/select-offers.ts";
import {
  gatherOffers,
  hasAddress,
  type OfferSteps,
  type PanelPreferences,
  selectPanelAvoiding,
} from "../gather-offers.ts";
import { findRefusedProviders, isRefusal } from "../refusals.ts";

/** How long jobs that have their offers wait for the next one, to be opened with it. */
const GATHER_MS = 6_000;
/** A request with less time left is replaced. Seconds. */
const MIN_TIME_LEFT = 300;
/** Panels that are tried for one job: a provider's balance may cover the bond of each job, but not of all. */
const MAX_PANELS = 3;

/** A job for {@link BatchOpener.run}. */
export type JobToOpen = {
  /** From an earlier call. That job is resumed, and paid for only once. */
  readonly jobId: Hex | undefined;
  /** Publishes a new request, and saves its id. */
  readonly request: () => Promise<Hex>;
  readonly preferences?: PanelPreferences;
  /** With this many seats filled, it doesn't wait long for the rest. */
  readonly minSeats?: number | undefined;
  readonly onOffers?: (received: readonly ReceivedOffer[]) => Promise<void>;
  readonly onOpened: (opened: OpenedJob) => void;
};

/** A job that has its offers. `select` picks its panel once, and those providers count as busy from then on. */
type OfferedJob = { readonly jobId: Hex; readonly select: () => Promise<Selection> };

type Options = {
  readonly sending?: (<T>(send: () => Promise<T>) => Promise<T>) | undefined;
  readonly signal?: AbortSignal | undefined;
  readonly offersTimeoutMs?: number | undefined;
};

/**
 * Opens the jobs of one batch: spreads them over the providers, and pays for those that are ready together in one
 * transaction.
 */
export class BatchOpener {
  readonly #context: RequesterContext;
  readonly #requester: OfferSteps;
  readonly #options: Options;
  /** Providers limit concurrent offers per requester, so jobs that all ask at once might each get too few. */
  readonly #asking = [new Mutex(), new Mutex()];
  readonly #opening = new Mutex();
  /** The number of running jobs per provider. */
  readonly #busy = new Map<string, number>();
  readonly #offered = new Batcher<OfferedJob>((group) => this.#openGroup(group), GATHER_MS);

  constructor(context: RequesterContext, options: Options) {
    this.#context = context;
    this.#requester = {
      collectOffers: (jobId, call) => collectOffers(context, jobId, call),
      selectOffers: (jobId, received, call) => selectPanel(context, jobId, received, call),
    };
    this.#options = options;
  }

  /** Takes a job from any stage to being open. Its providers count as busy until `follow` ends. */
  async run<T>(job: JobToOpen, follow: (jobId: Hex) => Promise<T>): Promise<T> {
    const taken: string[] = [];
    try {
      return await follow(await this.#ensureOpen(job, taken));
    } finally {
      for (const provider of taken) this.#busy.set(provider, (this.#busy.get(provider) ?? 1) - 1);
    }
  }

  async #ensureOpen(job: JobToOpen, taken: string[]): Promise<Hex> {
    const { signal } = this.#options;
    const call = signal && { signal };
    const open = async (jobId: Hex, selection?: Selection): Promise<Hex> => {
      job.onOpened(await this.#send(() => openSelectedJob(this.#context, jobId, selection, call)));
      return jobId;
    };
    const resumed = job.jobId === undefined ? undefined : await resumeJob(this.#context, job.jobId, signal);
    if (resumed?.stage === "open" || resumed?.stage === "settled") return resumed.record.jobId;
    const record = resumed?.stage === "drafted" ? undefined : resumed?.record;
    const timeLeft =
      record === undefined ? 0 : record.request.expiry - (await getBlockHead(this.#context.client)).timestamp;
    // After a crash, only another job's record may have the transaction that opens both. So a panel is kept while the
    // market takes it.
    if (record?.selection !== undefined && (timeLeft > 0 || resumed?.stage === "opening")) {
      const opened = await open(record.jobId).catch(ignoreRefusal);
      if (opened !== undefined) return opened;
    }
    let requested = timeLeft >= MIN_TIME_LEFT ? record?.jobId : undefined;
    const refused: Address[] = [];
    const ask = async (): Promise<OfferedJob> => {
      requested ??= await job.request();
      const jobId = requested;
      const received = await this.#gatherOffers(jobId, job);
      await job.onOffers?.(received);
      let panel: Promise<Selection> | undefined;
      const select = (): Promise<Selection> => {
        panel ??= this.#selectIdle(jobId, received, { ...job.preferences, refused }).then((selection) => {
          for (const { offer } of selection.chosen) {
            taken.push(offer.provider);
            this.#busy.set(offer.provider, (this.#busy.get(offer.provider) ?? 0) + 1);
          }
          return selection;
        });
        return panel;
      };
      return { jobId, select };
    };
    const asking = this.#asking.reverse()[0] as Mutex;
    for (let attempt = 1; ; attempt += 1) {
      const { jobId, select } = await this.#offered.add(() => asking.run(ask, signal));
      const selection = await select();
      try {
        return await open(jobId, selection);
      } catch (error) {
        if (attempt === MAX_PANELS) throw error;
        ignoreRefusal(error);
        refused.push(...findRefusedProviders(error, selection));
      }
    }
  }

  async #gatherOffers(jobId: Hex, { preferences, minSeats }: JobToOpen): Promise<readonly ReceivedOffer[]> {
    const { client, confirmations, policy: trustPolicy, relays } = this.#context;
    const { signal, offersTimeoutMs } = this.#options;
    const { request } = await requireRecord(this.#context, jobId);

    const { received } = await gatherOffers({ requester: this.#requester, trustPolicy, relays }, jobId, {
      ...preferences,
      // Only a timeout that the caller chose is used up for a spare.
      minSeats: minSeats ?? (offersTimeoutMs === undefined ? request.seats : undefined),
      timeoutMs: offersTimeoutMs ?? getChainTimeouts(client.chainId, confirmations).offersMs,
      signal,
    });
    return received;
  }

  #send<T>(send: () => Promise<T>): Promise<T> {
    const { signal, sending = (task) => task() } = this.#options;
    return this.#opening.run(() => sending(send), signal);
  }

  async #openGroup(group: readonly OfferedJob[]): Promise<void> {
    const selected: SelectedJob[] = [];
    for (const { jobId, select } of group) {
      // A job gets its own error when it asks for its panel. The others continue.
      const selection = await select().catch(() => undefined);
      if (selection !== undefined) selected.push({ jobId, selection });
    }
    if (selected.length > 1) await this.#send(() => openTogether(this.#context, selected, this.#options.signal));
  }

  /** The panel with the fewest other jobs of this batch: by price alone, all jobs would wait for the same providers. */
  async #selectIdle(
    jobId: Hex,
    received: readonly ReceivedOffer[],
    preferences: PanelPreferences = {},
  ): Promise<Selection> {
    const unwanted = [...(preferences.avoid ?? []), ...(preferences.refused ?? [])];
    const getLoad = (item: ReceivedOffer): number => {
      if (item.kind !== "offer") return 0;
      const { provider } = item.offer;
      return hasAddress(unwanted, provider) ? Number.MAX_SAFE_INTEGER : (this.#busy.get(provider) ?? 0);
    };
    for (const limit of [...new Set(received.map(getLoad))].sort((a, b) => a - b)) {
      const idle = received.filter((item) => getLoad(item) <= limit);
      const selection = await selectPanelAvoiding(this.#requester, jobId, idle, preferences);
      if (selection.missing.length === 0) return selection;
    }
    return selectPanelAvoiding(this.#requester, jobId, received, preferences);
  }
}

/** Lets errors pass after which other offers or a new request may work. */
function ignoreRefusal(error: unknown): undefined {
  if (!isRefusal(error) && !isQuorateError(error, "REQUEST_EXPIRED")) throw error;
}
