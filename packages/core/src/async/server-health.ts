/** A server that has answered nothing for this long, with a request open, is late. */
const LATE_MS = 2_000;
/** After this long, it's silent. That's just under the 10 s after which the follower and the outbox abort a request. */
const SILENT_MS = 9_000;
/** The pause between requests that test a silent server. */
const PROBE_MS = 3_000;
/** How long an observation says something about the present. */
const MEMORY_MS = 60_000;

type AskOptions = {
  /** Whether an error is the server's own response. */
  readonly isAnswer: (error: unknown) => boolean;
  /** Whether an error is as useful as a result, such as a contract's revert. By default, none is. */
  readonly isResult?: ((error: unknown) => boolean) | undefined;
  /** Once it has aborted, a failure isn't the server's. */
  readonly signal?: AbortSignal | undefined;
  /** The servers that could answer instead. A silent server is only skipped while one of them is up. */
  readonly others?: readonly ServerHealth[] | undefined;
  /** For a request that may take a healthy server longer than 9 s, or that times out sooner. */
  readonly silentMs?: number | undefined;
};

/**
 * How a server last responded, if not promptly.
 *
 * - `slow`: its last answer was late.
 * - `late`: it has kept a request waiting, and hasn't answered since.
 * - `silent`: it has timed out, and hasn't answered since.
 */
type Lag = "slow" | "late" | "silent";

/**
 * Whether an RPC endpoint or a relay answers. All its callers share one record, so that a hung server costs them one
 * timeout together. `ask` keeps the record, and callers with time limits of their own use the `record` methods.
 */
export class ServerHealth {
  /** When to ask another server as well. */
  static readonly LATE_MS: number = LATE_MS;
  /** When to stop waiting for it, if another server is up. */
  static readonly SILENT_MS: number = SILENT_MS;

  /** How long its last download took to begin. */
  latencyMs: number | undefined;
  /** How long its last download took, if that was long. */
  transferMs = 0;

  #answers = 0;
  #failures = 0;
  #slowAt: number | undefined;
  #answeredAt: number | undefined;
  /** What has gone wrong since its last answer. `stillSilentAt` is when it last missed a chance to recover. */
  #trouble: { hasFailed?: true; lateAt?: number; isSilent?: true; stillSilentAt?: number; probedAt?: number } = {};
  readonly #onSilence = new Set<() => void>();

  /** It has recently kept a request waiting, and hasn't answered since. Ask it last. */
  get isLate(): boolean {
    return isWithin(MEMORY_MS, this.#trouble.lateAt);
  }

  /** Its last answer is recent, and was late. */
  get isSlow(): boolean {
    return isWithin(MEMORY_MS, this.#slowAt);
  }

  /** It has timed out, and hasn't answered since. */
  get isSilent(): boolean {
    return this.#trouble.isSilent === true;
  }

  /** Unlike `isLate` and `isSlow`, this doesn't expire. */
  get lag(): Lag | undefined {
    if (this.isSilent) return "silent";
    if (this.#trouble.lateAt !== undefined) return "late";
    return this.#slowAt === undefined ? undefined : "slow";
  }

  /** Requests that have failed since its last result, for whatever reason. */
  get failures(): number {
    return this.#failures;
  }

  get #isUp(): boolean {
    const isSuspect = this.isLate || this.#trouble.hasFailed;
    return !this.isSilent && (!isSuspect || isWithin(MEMORY_MS, this.#answeredAt));
  }

  /**
   * Sends a request, and records how the server responds. A silent server gets one short chance to recover. After that,
   * it refuses at once, while an occasional request is still sent to see whether it's back.
   *
   * @param send Must end by itself, since it may be left running.
   * @throws What `send` throws, or an error named `SilentServerError` if the server is skipped.
   */
  ask<T>(send: () => Promise<T>, options: AskOptions): Promise<T> {
    const canSkip = (): boolean => this.isSilent && (options.others ?? []).some((other) => other.#isUp);

    return new Promise((resolve, reject) => {
      const giveUp = (): void => {
        if (canSkip()) reject(Object.assign(new Error("The server doesn't answer."), { name: "SilentServerError" }));
      };

      if (canSkip() && isWithin(MEMORY_MS, this.#trouble.stillSilentAt)) {
        giveUp();
        if (isWithin(PROBE_MS, this.#trouble.probedAt)) return;
        this.#trouble.probedAt = performance.now();
      }

      this.#onSilence.add(giveUp);
      void this.#watch(send, options)
        .then(resolve, reject)
        .finally(() => this.#onSilence.delete(giveUp));
    });
  }

  async #watch<T>(send: () => Promise<T>, options: AskOptions): Promise<T> {
    const { isAnswer, isResult, signal, silentMs = SILENT_MS } = options;
    const [answers, sentAt] = [this.#answers, performance.now()];
    // A request that may take long says nothing about the server's speed.
    const isSlow = (): boolean => silentMs <= SILENT_MS && !isWithin(LATE_MS, sentAt);
    const recordWait = (isTimeout: boolean): void => {
      // A server that answers other requests is only busy with this one.
      if (this.#answers === answers) this.recordWait({ isTimeout });
    };
    const timers = [setTimeout(recordWait, LATE_MS, false), setTimeout(recordWait, silentMs, true)];

    try {
      const answer = await send();
      this.recordResult({ isSlow: isSlow() });
      return answer;
    } catch (error) {
      if (isAnswer(error)) this.#recordAnswer(isSlow());
      else this.#trouble.hasFailed = true;

      if (isResult?.(error)) this.#failures = 0;
      else if (!signal?.aborted) this.recordFailure();
      throw error;
    } finally {
      for (const timer of timers) clearTimeout(timer);
    }
  }

  recordResult({ isSlow }: { readonly isSlow: boolean }): void {
    this.#recordAnswer(isSlow);
    this.#failures = 0;
  }

  recordFailure(): void {
    this.#failures += 1;
  }

  /** It has kept a request waiting. */
  recordWait({ isTimeout }: { readonly isTimeout: boolean }): void {
    this.#trouble.lateAt = performance.now();
    if (this.isSilent) this.#trouble.stillSilentAt = performance.now();
    if (isTimeout) this.#trouble.isSilent = true;
    for (const giveUp of this.#onSilence) giveUp();
  }

  #recordAnswer(isSlow: boolean): void {
    this.#slowAt = isSlow ? performance.now() : undefined;
    this.#answers += 1;
    this.#answeredAt = performance.now();
    this.#trouble = {};
  }
}

function isWithin(ms: number, time: number | undefined): boolean {
  return time !== undefined && performance.now() - time < ms;
}

const records = new Map<string, ServerHealth>();

/** Returns the process-wide health record of a server. Two spellings of one URL share it. */
export function getServerHealth(url: string): ServerHealth {
  const key = URL.canParse(url) ? new URL(url).href : url;
  const health = records.get(key) ?? new ServerHealth();
  records.set(key, health);
  return health;
}
