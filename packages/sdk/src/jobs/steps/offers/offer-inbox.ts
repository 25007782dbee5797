import { Pulse } from "@quorate/core/internal";
import type { Envelope } from "@quorate/wire";
import type { Hex } from "viem";
import type { RequesterContext } from "../context.ts";
import type { ReceivedOffer } from "./examine-offer.ts";
import { KnownSenders } from "./known-senders.ts";

/** How many of a sender's messages wait, and how many are judged per window. */
const MAX_PER_SENDER = 4;
const SENDER_WINDOW_MS = 60_000;

/** After this many bad offers from unknown senders, the rest are judged one per interval. */
const MAX_FAILURES = 8;
const THROTTLE_MS = 5_000;

/** With more senders waiting than this, it's worth looking up who they are. */
const CROWD = 16;

/** The limits per job for senders that aren't on the trust list. */
const MAX_WAITING_SENDERS = 2_048;
const MAX_FROM_UNLISTED = 512;

/**
 * Queues a job's offers by sender. Anyone can name any provider in an offer, but the sender is authenticated. So known
 * senders go first, and a flood is throttled before it costs decryption or RPC calls.
 */
export class OfferInbox {
  readonly #context: RequesterContext;
  readonly #jobId: Hex;
  readonly #senders: KnownSenders;
  readonly #changed = new Pulse();
  /** By lowercase sender, newest first. */
  readonly #waiting = new Map<string, Envelope<"offer">[]>();
  readonly #judgedAt = new Map<string, readonly number[]>();
  #lookup: Promise<void> | undefined;
  #failures = 0;
  #throttledUntil = 0;
  #unlistedCount = 0;

  constructor(context: RequesterContext, jobId: Hex) {
    this.#context = context;
    this.#jobId = jobId;
    this.#senders = new KnownSenders(context);
  }

  /** Yields the message to judge next, until the signal aborts or the subscription ends. */
  async *read(signal: AbortSignal): AsyncGenerator<Envelope<"offer">, void, undefined> {
    let hasEnded = false;
    const onEnd = (): void => {
      hasEnded = true;
      this.#changed.fire();
    };
    const listening = this.#listen(signal);
    listening.then(onEnd, onEnd);

    while (!signal.aborted) {
      const envelope = this.#take();
      if (envelope !== undefined) yield envelope;
      else if (hasEnded) return await listening;
      else await this.#changed.wait(signal, THROTTLE_MS);
    }
  }

  /** Counts a verdict toward its sender's limits. */
  record(received: ReceivedOffer): void {
    const sender = received.sender.toLowerCase();
    const kind = this.#senders.classify(sender);
    const now = performance.now();
    this.#judgedAt.set(sender, [now, ...(this.#judgedAt.get(sender) ?? [])].slice(0, MAX_PER_SENDER));

    const isValid = received.kind === "offer" && received.faults.length === 0;
    if (kind === "unknown" && !isValid) this.#countFailure();
    else if (kind !== "listed") this.#countUnlisted();
  }

  #countFailure(): void {
    this.#failures += 1;
    if (this.#failures < MAX_FAILURES) return;

    this.#throttledUntil = performance.now() + THROTTLE_MS;
    void this.#lookUpSenders();
  }

  #countUnlisted(): void {
    this.#unlistedCount += 1;
    if (this.#unlistedCount !== MAX_FROM_UNLISTED) return;

    this.#context.logger.warn("offers.too-many", { jobId: this.#jobId, examined: MAX_FROM_UNLISTED });
    void this.#lookUpSenders();
  }

  #lookUpSenders(): Promise<void> {
    this.#lookup ??= this.#senders.lookUp(() => this.#changed.fire());
    return this.#lookup;
  }

  async #listen(signal: AbortSignal): Promise<void> {
    for await (const envelope of this.#context.relays.subscribe(this.#jobId, { signal })) {
      if (envelope.kind !== "offer") continue;
      const sender = envelope.sender.toLowerCase();

      if (this.#waiting.size >= CROWD) void this.#lookUpSenders();
      if (this.#waiting.size >= MAX_WAITING_SENDERS) {
        await this.#lookUpSenders();
        if (this.#senders.classify(sender) === "unknown") continue;
      }

      const queue = [envelope, ...(this.#waiting.get(sender) ?? [])].sort((a, b) => b.createdAt - a.createdAt);
      this.#waiting.set(sender, queue.slice(0, MAX_PER_SENDER));
      this.#changed.fire();
    }
  }

  #take(): Envelope<"offer"> | undefined {
    const sender = this.#chooseSender();
    if (sender === undefined) return undefined;

    const [newest, ...older] = this.#waiting.get(sender) ?? [];
    this.#waiting.delete(sender);
    if (older.length > 0) this.#waiting.set(sender, older);
    return newest;
  }

  #chooseSender(): string | undefined {
    const now = performance.now();
    const ready = [...this.#waiting.keys()].filter((sender) => {
      const oldest = this.#judgedAt.get(sender)?.[MAX_PER_SENDER - 1];
      return oldest === undefined || now >= oldest + SENDER_WINDOW_MS;
    });

    const listed = ready.find((sender) => this.#senders.classify(sender) === "listed");
    if (listed !== undefined || this.#unlistedCount >= MAX_FROM_UNLISTED) return listed;

    const unlisted = ready.find((sender) => this.#senders.classify(sender) === "unlisted");
    if (unlisted !== undefined || now < this.#throttledUntil) return unlisted;

    return ready[0];
  }
}
