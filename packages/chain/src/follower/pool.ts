import { type Clock, FatalError, getBackoffMs, isQuorateError, type Logger, Pulse } from "@quorate/core/internal";
import type { Hex } from "viem";
import {
  ChainMismatchError,
  HistoryPrunedError,
  SourceLiedError,
  SourcesDisagreeError,
  SourceUnavailableError,
} from "../errors.ts";
import { withTimeout } from "../sleep.ts";
import { parseRpcLimitError } from "../sources/limit-errors.ts";
import type { BlockHeader, BlockSource } from "../types.ts";

/** A source and its health. */
export type PoolEntry = {
  readonly source: BlockSource;
  /** The genesis hash that it reported with the right chain ID. Cleared when it may have restarted. */
  genesisHash: Hex | undefined;
  head: BlockHeader | undefined;
  failures: number;
  lies: number;
  /** Failures and invalid responses since the last success, which set the length of the next cooldown. */
  streak: number;
  /** Its last cooldown, during which it isn't queried: the start in Unix milliseconds, and the duration. */
  cooldown: { readonly since: number; readonly ms: number };
};

/** Options of {@link SourcePool}. */
export type PoolOptions = {
  readonly sources: readonly BlockSource[];
  readonly chainId: number;
  /** Sources that must report the same block before it is followed. */
  readonly agreement: number;
  readonly requestTimeoutMs: number;
  /** Maximum cooldown of a failing source. */
  readonly maxCooldownMs: number;
  readonly clock: Clock;
  readonly logger: Logger;
  /** Uniform in [0, 1), for jitter. */
  readonly random: () => number;
};

/** Replaces the genesis hash when every source has pruned it. The chain ID alone then identifies the chain. */
const PRUNED: Hex = `0x${"00".repeat(32)}`;

/** The agreed head, and the sources that reported it. */
export type Agreed = { readonly head: BlockHeader; readonly supporters: readonly PoolEntry[] };

const invalidResponseCooldownMs = 2000;
const failureCooldownMs = 250;
/** Attempts before a request counts as failed. One lost response isn't an outage. */
const maxAttempts = 3;
/** How often a waiting poll looks at the health of its sources. */
const healthCheckMs = 250;

/**
 * Combines several RPC endpoints. It applies timeouts, puts failing or dishonest endpoints on cooldown, and finds the
 * head that enough of them agree on. It's a class because an endpoint's health outlasts a request.
 */
export class SourcePool {
  readonly entries: readonly PoolEntry[];
  sourceErrors = 0;
  sourceLies = 0;
  disagreements = 0;
  /** Number of responses received. */
  answers = 0;
  readonly #options: PoolOptions;
  /** Requests for heads, which may outlast the poll that sent them. */
  readonly #reading = new Map<PoolEntry, Promise<PoolEntry>>();

  constructor(options: PoolOptions) {
    this.#options = options;
    this.entries = options.sources.map((source) => ({
      source,
      genesisHash: undefined,
      head: undefined,
      failures: 0,
      lies: 0,
      streak: 0,
      cooldown: { since: 0, ms: 0 },
    }));
  }

  /** The sources that aren't on cooldown. */
  usable(): PoolEntry[] {
    return this.entries.filter((entry) => this.#getCooldownMs(entry) === 0);
  }

  /** Remaining cooldown. Zero if the clock was set back to before its start. */
  #getCooldownMs({ cooldown }: PoolEntry): number {
    const now = this.#options.clock.now();
    return now < cooldown.since ? 0 : Math.max(0, cooldown.since + cooldown.ms - now);
  }

  /** Queries one source, and counts a failure against it. */
  async ask<T>(
    entry: PoolEntry,
    action: string,
    signal: AbortSignal,
    question: (source: BlockSource, signal: AbortSignal) => Promise<T>,
  ): Promise<T> {
    const { requestTimeoutMs } = this.#options;
    const isAnswering = (): (() => boolean) => watchCounter(() => entry.source.answered?.() ?? 0);
    try {
      const answer = await withTimeout(
        requestTimeoutMs,
        signal,
        (inner) =>
          requestWithHedging(
            (each) => question(entry.source, each),
            requestTimeoutMs / maxAttempts,
            inner,
            isAnswering(),
          ),
        isAnswering(),
      );
      this.answers += 1;
      return answer;
    } catch (error) {
      signal.throwIfAborted();
      if (isQuorateError(error, "SOURCE_LIED")) {
        this.penalize(entry, error as SourceLiedError);
        throw error;
      }
      if (isRangeLimit(error)) throw error;
      // The source can still serve other requests.
      if (parseRpcLimitError(error)?.kind === "pruned") throw new HistoryPrunedError(entry.source.name, action, error);
      this.#startCooldown(entry, failureCooldownMs);
      entry.failures += 1;
      this.sourceErrors += 1;
      // After an outage, the endpoint may serve another chain.
      entry.genesisHash = undefined;
      const failure = new SourceUnavailableError(entry.source.name, action, error);
      this.#options.logger.warn("source.unavailable", { source: entry.source.name, action, error });
      throw failure;
    }
  }

  /** Sends a request that the source may not support. A failure isn't counted against it. */
  async attempt<T>(
    entry: PoolEntry,
    signal: AbortSignal,
    question: (source: BlockSource, signal: AbortSignal) => Promise<T>,
  ): Promise<T | undefined> {
    try {
      return await withTimeout(this.#options.requestTimeoutMs, signal, (inner) => question(entry.source, inner));
    } catch (error) {
      signal.throwIfAborted();
      this.#options.logger.debug("source.cannot", { source: entry.source.name, error });
      return undefined;
    }
  }

  /** Records an invalid response and puts the source on cooldown. */
  penalize(entry: PoolEntry, error: SourceLiedError): void {
    entry.lies += 1;
    this.sourceLies += 1;
    entry.genesisHash = undefined;
    this.#startCooldown(entry, invalidResponseCooldownMs);
    this.#options.logger.warn("source.lied", { source: entry.source.name, error });
  }

  /** Resets the failure streak. */
  markHealthy(entry: PoolEntry): void {
    entry.streak = 0;
  }

  #startCooldown(entry: PoolEntry, baseMs: number): void {
    const { clock, maxCooldownMs, random } = this.#options;
    const ms = getBackoffMs(entry.streak + 1, baseMs, maxCooldownMs) * (0.5 + random() / 2);
    entry.streak += 1;
    entry.cooldown = { since: clock.now(), ms };
  }

  /** Time until a source is available, or 0 if one is available now. */
  getWaitMs(): number {
    return Math.min(...this.entries.map((entry) => this.#getCooldownMs(entry)));
  }

  /**
   * Reads a source's chain ID and genesis hash.
   *
   * @throws `SOURCE_UNAVAILABLE`, or `CHAIN_MISMATCH` for this source, which then goes on cooldown.
   */
  async #identify(entry: PoolEntry, signal: AbortSignal): Promise<void> {
    if (entry.genesisHash !== undefined) return;
    const [chainId, genesis] = await this.ask(entry, "chain id", signal, (source, inner) =>
      Promise.all([source.chainId(inner), fetchGenesisHash(source, inner)]),
    );
    if (chainId !== this.#options.chainId) {
      const error = new ChainMismatchError(this.#options.chainId, chainId, entry.source.name);
      this.penalize(
        entry,
        new SourceLiedError(entry.source.name, `it serves chain ${chainId}, expected ${this.#options.chainId}`),
      );
      throw error;
    }
    if (genesis === undefined) {
      this.#startCooldown(entry, failureCooldownMs);
      throw new SourceUnavailableError(entry.source.name, "block 0", undefined);
    }
    entry.genesisHash = genesis;
  }

  /**
   * Polls the head of every source on the right chain.
   *
   * @param stored The followed chain's genesis hash. Undefined on the first start.
   * @throws `SOURCE_UNAVAILABLE` if no source is available, `CHAIN_MISMATCH` if all of them serve another chain.
   */
  async poll(stored: Hex | undefined, signal: AbortSignal): Promise<PoolEntry[]> {
    const asked = this.usable();
    if (asked.length === 0)
      throw new SourceUnavailableError(
        "every endpoint",
        "anything, because all of them are paused after failures",
        undefined,
      );

    const outcomes = await this.#readHeads(asked, signal);
    signal.throwIfAborted();

    const failures = outcomes.flatMap((outcome) => (outcome.status === "rejected" ? [outcome.reason as unknown] : []));
    const answered = outcomes.flatMap((outcome) => (outcome.status === "fulfilled" ? [outcome.value] : []));
    if (answered.length === 0) {
      const everyMismatch =
        asked.length === this.entries.length && failures.every((failure) => isQuorateError(failure, "CHAIN_MISMATCH"));
      const first =
        failures.find((failure) => !isQuorateError(failure, "CHAIN_MISMATCH") || everyMismatch) ?? failures[0];
      throw first instanceof FatalError && !everyMismatch
        ? new SourceUnavailableError("every endpoint of the right chain", "latest block", first)
        : first;
    }

    const genesis = this.#genesis(answered, stored);
    const isRight = ({ genesisHash }: PoolEntry): boolean =>
      [genesis, PRUNED].includes(genesisHash ?? genesis) || genesis === PRUNED;
    const right = answered.filter(isRight);
    for (const entry of answered) {
      if (!isRight(entry))
        this.penalize(
          entry,
          new SourceLiedError(entry.source.name, `block 0 is ${entry.genesisHash}, but others have ${genesis}`),
        );
    }
    return right;
  }

  /** Reads heads until the rest can be spared: silent or failing sources once enough have answered, and late ones once most have. */
  async #readHeads(asked: readonly PoolEntry[], signal: AbortSignal): Promise<PromiseSettledResult<PoolEntry>[]> {
    const outcomes = new Map<PoolEntry, PromiseSettledResult<PoolEntry>>();
    const settled = new Pulse();
    for (const entry of asked) {
      const reading =
        this.#reading.get(entry) ?? this.#readHead(entry, signal).finally(() => this.#reading.delete(entry));
      this.#reading.set(entry, reading);
      void Promise.allSettled([reading]).then(([outcome]) => {
        outcomes.set(entry, outcome);
        settled.fire();
      });
    }

    const canSpare = ({ source: { health } }: PoolEntry): boolean => {
      const answers = [...outcomes.values()].filter(({ status }) => status === "fulfilled").length;
      if (health === undefined || answers < this.#options.agreement) return false;
      return health.isSilent || Boolean(health.failures) || (health.isLate && 2 * answers > this.entries.length);
    };
    while (!signal.aborted && !asked.every((entry) => outcomes.has(entry) || canSpare(entry)))
      await settled.wait(signal, healthCheckMs);

    return asked.flatMap((entry) => outcomes.get(entry) ?? []);
  }

  async #readHead(entry: PoolEntry, signal: AbortSignal): Promise<PoolEntry> {
    await this.#identify(entry, signal);
    const before = entry.head;
    const head = await this.ask(entry, "latest block", signal, (source, inner) => source.latest(inner));
    entry.head = head;

    // A shorter chain may mean that the node was reset. Check its identity again before any rollback.
    if (before !== undefined && head.number < before.number) entry.genesisHash = undefined;
    if (entry.genesisHash === undefined) await this.#identify(entry, signal);
    this.markHealthy(entry);
    return entry;
  }

  /** Chooses the genesis hash: the stored one if any source serves it, otherwise the most common one. */
  #genesis(entries: readonly PoolEntry[], stored: Hex | undefined): Hex {
    const counts = new Map<Hex, number>();
    const isPruned = entries.every(({ genesisHash }) => genesisHash === PRUNED);
    if (stored === PRUNED || isPruned) return stored ?? PRUNED;
    for (const { genesisHash } of entries) {
      if (genesisHash !== undefined && genesisHash !== PRUNED)
        counts.set(genesisHash, (counts.get(genesisHash) ?? 0) + 1);
    }
    if (stored !== undefined && counts.has(stored)) return stored;
    const [best] = [...counts].sort((a, b) => b[1] - a[1]);
    // One endpoint on another chain doesn't prove a reset while the others are unreachable.
    const replaced = stored !== undefined && best !== undefined && best[1] * 2 <= this.entries.length;
    if (best === undefined || replaced || best[1] < this.#options.agreement) {
      this.disagreements += 1;
      throw new SourcesDisagreeError(0, this.#options.agreement);
    }
    return best[0];
  }

  /**
   * Rereads the genesis hash from a head's supporters before a rollback.
   *
   * @throws `SOURCE_UNAVAILABLE` if none responds, `SOURCES_DISAGREE`.
   */
  async identity(supporters: readonly PoolEntry[], stored: Hex | undefined, signal: AbortSignal): Promise<Hex> {
    for (const entry of supporters) entry.genesisHash = undefined;
    const outcomes = await Promise.allSettled(supporters.map((entry) => this.#identify(entry, signal)));
    signal.throwIfAborted();
    const answered = supporters.filter((entry) => entry.genesisHash !== undefined);
    if (answered.length === 0) {
      throw new SourceUnavailableError(
        "every endpoint",
        "block 0",
        outcomes.find((outcome) => outcome.status === "rejected")?.reason,
      );
    }
    return this.#genesis(answered, stored);
  }

  /**
   * Finds the newest block that enough sources have.
   *
   * @param cursorHash Preferred among heads of the same height.
   * @throws `SOURCES_DISAGREE`.
   */
  async agree(entries: readonly PoolEntry[], cursorHash: Hex | undefined, signal: AbortSignal): Promise<Agreed> {
    const { agreement } = this.#options;
    const byHeight = entries
      .filter((entry): entry is PoolEntry & { head: BlockHeader } => entry.head !== undefined)
      .sort(
        (a, b) =>
          b.head.number - a.head.number || Number(b.head.hash === cursorHash) - Number(a.head.hash === cursorHash),
      );

    const needed = byHeight[agreement - 1];
    if (needed === undefined) {
      this.disagreements += 1;
      throw new SourcesDisagreeError(byHeight[0]?.head.number ?? 0, agreement);
    }
    if (agreement === 1) {
      const same = byHeight.filter((entry) => entry.head.hash === needed.head.hash);
      return { head: needed.head, supporters: same };
    }

    // Sources may be on different forks near the tip. Step back in growing strides until they agree.
    for (let height = needed.head.number, stride = 1; height >= 0; height -= stride, stride *= 2) {
      const votes = new Map<Hex, { head: BlockHeader; supporters: PoolEntry[] }>();
      await Promise.all(
        byHeight.map(async (entry) => {
          if (entry.head.number < height) return;
          const header =
            entry.head.number === height
              ? entry.head
              : await this.ask(entry, `block ${height}`, signal, (source, inner) => source.header(height, inner)).catch(
                  () => undefined,
                );
          if (header === undefined) return;
          const vote = votes.get(header.hash) ?? { head: header, supporters: [] };
          vote.supporters.push(entry);
          votes.set(header.hash, vote);
        }),
      );
      signal.throwIfAborted();

      const [best] = [...votes.values()].sort((a, b) => b.supporters.length - a.supporters.length);
      if (best !== undefined && best.supporters.length >= agreement) return best;
    }

    this.disagreements += 1;
    throw new SourcesDisagreeError(needed.head.number, agreement);
  }
}

/**
 * Retries after a failure, and sends a hedged request when a response is slow. The first response to any attempt wins
 * and cancels the others.
 *
 * @param hedgeDelayMs Time after which a response may be lost.
 * @param isAnswering Whether the endpoint has responded to anything since the last call. If so, the request is only
 *   queued.
 */
function requestWithHedging<T>(
  ask: (signal: AbortSignal) => Promise<T>,
  hedgeDelayMs: number,
  signal: AbortSignal,
  isAnswering: () => boolean,
): Promise<T> {
  const own = new AbortController();
  let timer: ReturnType<typeof setTimeout> | undefined;
  const end = (): void => {
    clearTimeout(timer);
    signal.removeEventListener("abort", end);
    own.abort(signal.reason);
  };
  signal.addEventListener("abort", end, { once: true });

  return new Promise<T>((resolve, reject) => {
    let asked = 0;
    let failed = 0;
    const next = (): void => {
      clearTimeout(timer);
      if (own.signal.aborted || asked === maxAttempts) return;
      asked += 1;
      const again = (): void => {
        if (isAnswering()) timer = setTimeout(again, hedgeDelayMs);
        else next();
      };
      if (asked < maxAttempts) timer = setTimeout(again, hedgeDelayMs);
      ask(own.signal).then(resolve, (error: unknown) => {
        failed += 1;
        if (failed === maxAttempts || own.signal.aborted || isDefinitiveError(error)) reject(error);
        else next();
      });
    };
    next();
  }).finally(end);
}

/** Whether the endpoint responded with an error that a retry would repeat. */
function isDefinitiveError(error: unknown): boolean {
  const hasCode = !(error instanceof DOMException) && typeof (error as { code?: unknown } | null)?.code === "number";
  return hasCode || isQuorateError(error) || isRangeLimit(error);
}

/** Returns a function that reports whether a counter has grown since its last call. */
function watchCounter(count: () => number): () => boolean {
  let before = count();
  return () => {
    const now = count();
    const hasGrown = now > before;
    before = now;
    return hasGrown;
  };
}

/** Fetches the hash of block 0. Pruned nodes report its absence in various ways. */
async function fetchGenesisHash(source: BlockSource, signal: AbortSignal): Promise<Hex | undefined> {
  try {
    return (await source.header(0, signal))?.hash;
  } catch (error) {
    if (parseRpcLimitError(error)?.kind === "pruned") return PRUNED;
    throw error;
  }
}

/** Checks whether an endpoint refused because the response would be too large, so that a smaller range may succeed. */
export function isRangeLimit(error: unknown): boolean {
  return error instanceof Error && parseRpcLimitError(error)?.kind === "range";
}
