import { isDeepStrictEqual } from "node:util";
import { Mutex } from "@quorate/core/internal";
import type { MarketClient } from "../../chain/clients/market-client.ts";
import type { Network } from "../../chain/clients/network.ts";
import type { RunStore } from "../../store/run-store.ts";
import type { TrustPolicy } from "../trust/policy.ts";
import { describeNews, type Membership, updateNetwork, updateTrust } from "./apply-news.ts";
import { type Directory, listMembers } from "./directory.ts";
import { fetchDirectory, REFRESH_TIMEOUT_MS } from "./fetch-directory.ts";
import { mergeCopy } from "./launcher-signed.ts";
import { getFingerprint } from "./link.ts";
import { type Listing, pickLater } from "./listing.ts";
import { loadDirectory, saveDirectory } from "./saved-directory.ts";
import { updateListing } from "./update-listing.ts";

/** What a connection knows about its market. With a directory, both objects change in place, so don't copy them. */
export type Market = {
  readonly network: Network;
  readonly trustPolicy: TrustPolicy;
  /** Updates both. Every call that starts work calls it first. */
  readonly refresh?: (signal?: AbortSignal) => Promise<void>;
};

type FollowOptions = {
  /** Called at each sync, so that a running process sees what the member has confirmed since. */
  readMembership(): Membership;
  /** Reads the chain. */
  readonly client: MarketClient;
  readonly store: RunStore;
  warn(message: string): void;
  /** Gets the directory at each `refresh`, and may change the membership. */
  onRefresh?(latest: Directory): Promise<void>;
  /** Stops following. So does dropping every reference to the market. */
  readonly signal?: AbortSignal | undefined;
  readonly intervalMs?: number;
};

const INTERVAL_MS = 30_000;

/** What a call gives a server that failed last time. The sync in the background notices when it's back. */
const RETRY_TIMEOUT_MS = 300;

/** Starts from what is saved, and keeps a market's servers, founders and verifiers up to date. */
export async function followMarket(options: FollowOptions): Promise<Required<Market>> {
  const follower = new Follower(options);
  await follower.restore();
  scheduleSync(new WeakRef(follower), options.intervalMs ?? INTERVAL_MS, options.signal);

  const settings = [
    "relays",
    "foundingProviders",
    "members",
    "verifiers",
    "verifierAddresses",
    "verificationKeys",
  ] as const;
  return {
    network: createView(() => follower.network, settings),
    trustPolicy: createView(() => follower.trustPolicy, ["allow", "deny"]),
    refresh: (signal) => follower.refresh(signal),
  };
}

/** A copy whose named members always have the current value. Clients hold on to it for the life of the process. */
function createView<T extends object>(getCurrent: () => T, names: readonly (keyof T)[]): T {
  const view = { ...getCurrent() };
  for (const name of names) Object.defineProperty(view, name, { enumerable: true, get: () => getCurrent()[name] });
  return view;
}

/** The timer holds neither the process nor the follower, since a connection is never closed. */
function scheduleSync(reference: WeakRef<Follower>, intervalMs: number, signal: AbortSignal | undefined): void {
  setTimeout(async () => {
    const follower = reference.deref();
    if (follower === undefined || signal?.aborted) return;

    // A store or file that stays broken fails the next call's refresh.
    await follower
      .sync(REFRESH_TIMEOUT_MS)
      .then(() => follower.report())
      .catch(() => {});
    scheduleSync(reference, intervalMs, signal);
  }, intervalMs).unref();
}

class Follower {
  network: Network;
  trustPolicy: TrustPolicy;
  readonly #options: FollowOptions;
  #member: Membership;
  #latest: Directory;
  #warned: readonly string[] = [];
  #problem: string | undefined;
  #nextRefresh: Promise<void> | undefined;
  readonly #failing = new Set<string>();
  readonly #merging = new Mutex();
  readonly #refreshing = new Mutex();

  constructor(options: FollowOptions) {
    this.#options = options;
    this.#member = options.readMembership();
    this.#latest = this.#member.directory;
    this.network = this.#member.network;
    this.trustPolicy = this.#member.trustPolicy;
  }

  /** Takes in what other processes have learned or confirmed. Returns the saved directory. */
  async restore(): Promise<Directory | undefined> {
    this.#member = this.#options.readMembership();
    const { directory } = this.#member;
    await this.#merge(directory, directory.listing);

    const saved = await loadDirectory(this.#options.store, getFingerprint(directory.deployment));
    if (saved !== undefined) await this.#merge(saved.latest, saved.latest.listing);
    return saved?.latest;
  }

  /** Concurrent calls share one sync, but never one that began before them. */
  async refresh(signal: AbortSignal | undefined): Promise<void> {
    signal?.throwIfAborted();
    this.#nextRefresh ??= this.#refreshing.run(async () => {
      this.#nextRefresh = undefined;
      const hasWorkingServer = this.network.relays.some((server) => !this.#failing.has(server));
      await this.sync(hasWorkingServer ? RETRY_TIMEOUT_MS : REFRESH_TIMEOUT_MS);

      if (this.#options.onRefresh !== undefined) {
        await this.#options.onRefresh(this.#latest);
        await this.restore();
      }
      this.report();
    });
    await this.#nextRefresh;
    signal?.throwIfAborted();
  }

  async sync(retryTimeoutMs: number): Promise<void> {
    const { store, signal } = this.#options;
    const saved = await this.restore();

    await this.#readChain();
    if (this.#latest.listing === undefined) await this.#askServers(retryTimeoutMs);
    signal?.throwIfAborted();

    const isSaved = saved !== undefined && isDeepStrictEqual(listSequences(saved), listSequences(this.#latest));
    if (!isSaved) await saveDirectory(store, this.#member.directory, (copy) => this.#merge(copy, copy.listing));
  }

  /** Warns of each change once. */
  report(): void {
    const news = [...describeNews(this.#member, this.#latest), ...(this.#problem === undefined ? [] : [this.#problem])];
    for (const message of news) if (!this.#warned.includes(message)) this.#options.warn(message);
    this.#warned = news;
  }

  /** Work that is paid for has to go on, so a failure is only reported. */
  async #readChain(): Promise<void> {
    const { client, signal } = this.#options;
    const [known, witnesses] = [this.#latest.listing, this.network.relays];
    const warnings: string[] = [];
    const warn = (message: string): void => void warnings.push(message);

    try {
      await this.#merge(this.#latest, await updateListing(client, { known, witnesses, warn, signal }));
      this.#problem = warnings[0];
    } catch (error) {
      this.#problem = `You may be missing changes to the market's founders, servers or keys. ${(error as Error).message}`;
    }
  }

  async #askServers(retryTimeoutMs: number): Promise<void> {
    // A server that has just become known may have what the others withhold.
    const known = this.network.relays;
    await this.#ask(known, retryTimeoutMs);
    await this.#ask(
      this.network.relays.filter((server) => !known.includes(server)),
      retryTimeoutMs,
    );
  }

  async #ask(servers: readonly string[], retryTimeoutMs: number): Promise<void> {
    const asking = servers.map(async (server) => {
      const timeoutMs = this.#failing.has(server) ? retryTimeoutMs : REFRESH_TIMEOUT_MS;
      // A plain relay has no directory, and any server may be down.
      const copy = await fetchDirectory(server, this.#options.signal, timeoutMs).catch(() => undefined);
      if (copy === undefined) return void this.#failing.add(server);

      this.#failing.delete(server);
      await this.#merge(copy);
    });
    await Promise.all(asking);
  }

  /** @param listing Only ever from this member's own reading of the chain. */
  #merge(copy: Directory, listing?: Listing): Promise<Directory> {
    return this.#merging.run(async () => {
      this.#latest = await mergeCopy({ ...this.#latest, listing: pickLater(this.#latest.listing, listing) }, copy);
      this.network = updateNetwork(this.#member, this.#latest);
      this.trustPolicy = updateTrust(this.#member, this.#latest);
      return this.#latest;
    });
  }
}

function listSequences(directory: Directory): readonly (number | undefined)[] {
  const signed = [directory.deployment, directory.roster, ...listMembers(directory)];
  return [directory.listing?.readAt, ...signed.map((statement) => statement?.sequence)];
}
