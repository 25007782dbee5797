import { once } from "node:events";
import { getFailoverClient } from "@quorate/chain/internal";
import { afterCommit } from "@quorate/chain/internal/sqlite";
import {
  FatalError,
  getBackoffMs,
  Mutex,
  pauseUnlessAborted,
  QuorateError,
  RetryableError,
} from "@quorate/core/internal";
import type { Hex, TransactionReceipt } from "viem";
import { assignNonces, byUrgency, fillNonceGap } from "./assign-nonces.ts";
import { getEndEvent, OutboxContext } from "./context.ts";
import { readChain } from "./read-chain.ts";
import { isFinal } from "./store.ts";
import { track } from "./track.ts";
import type { Intent, Outbox, OutboxItem, OutboxOptions, OutboxResult } from "./types.ts";

/**
 * Creates the transaction outbox for one key on one chain. It does nothing until `run` or `tick` is called.
 *
 * @throws `OUTBOX_CONFIG`.
 */
export function createOutbox(options: OutboxOptions): Outbox {
  const context = new OutboxContext(options);
  const { address, ended, logger, policy, store } = context;
  const passes = new Mutex();
  let wake: (() => void) | undefined;
  /** Whether something was submitted since the last pass. */
  let isDirty = false;
  let isRunning = false;
  let lastError: QuorateError | undefined;

  function enqueue(intent: Intent): OutboxItem {
    const { item, created } = store.add(intent);
    if (created) {
      afterCommit(options.db, () => {
        logger.info("outbox.queued", { key: item.key, to: item.to });
        context.step("intent-stored", item);
        isDirty = true;
        wake?.();
      });
    }
    return item;
  }

  async function tick(signal: AbortSignal = new AbortController().signal): Promise<void> {
    try {
      await passes.run(() => runPass(context, signal));
      lastError = undefined;
    } catch (error) {
      if (!signal.aborted) {
        lastError =
          error instanceof QuorateError
            ? error
            : new RetryableError("OUTBOX_FAILED", "The outbox could not finish a pass.", { cause: error });
        logger.warn("outbox.pass-failed", { error });
      }
      throw error;
    }
  }

  return {
    address,
    enqueue,
    tick,
    submit: async (intent) => enqueue(intent),
    status: (key) => store.byKey(key),
    pending: () => store.open(),
    lastError: () => lastError,
    drop(key) {
      const item = store.byKey(key);
      if (item?.status !== "queued") return false;
      context.finish(item, "abandoned", { code: "DROPPED", message: "The call was dropped before it was signed." });
      return true;
    },
    async wait(key, signal) {
      for (;;) {
        signal.throwIfAborted();

        const item = store.byKey(key);
        if (item === undefined)
          throw new FatalError("OUTBOX_UNKNOWN_KEY", `Nothing was submitted under the key ${key}.`, {
            details: { key },
          });

        if (isFinal(item.status)) return await toResult(options, item, item.status, signal);
        // Only an abort rejects, with another error than the signal's.
        await once(ended, getEndEvent(key), { signal }).catch(() => {});
      }
    },
    async run(signal) {
      if (isRunning)
        throw new FatalError("OUTBOX_CONFIG", "This outbox is already running. Each key can have only one writer.");
      isRunning = true;

      let failures = 0;
      try {
        while (!signal.aborted) {
          try {
            isDirty = false;
            await tick(signal);
            failures = 0;
          } catch (error) {
            if (signal.aborted) break;
            if (!(error instanceof RetryableError)) throw error;
            failures += 1;
          }

          if (isDirty && failures === 0) continue;

          const jitter = 0.9 + Math.random() * 0.2;
          const waitMs = getBackoffMs(Math.min(failures, 8) + 1, policy.pollIntervalMs, 30_000) * jitter;
          const woken = new AbortController();
          wake = () => woken.abort();
          await (options.sleep ?? pauseUnlessAborted)(waitMs, AbortSignal.any([signal, woken.signal]));
          wake = undefined;
        }
      } finally {
        isRunning = false;
      }
    },
  };
}

/** Reads the chain, assigns nonces to queued calls, and advances every item that has one. */
async function runPass(context: OutboxContext, signal: AbortSignal): Promise<void> {
  const { store } = context;
  store.compact();
  if (store.open().length === 0) return;

  const pass = await readChain(context, signal);
  await fillNonceGap(context, pass);
  await assignNonces(context, pass);

  // Items have separate nonces, so run them concurrently. With a slow endpoint, a sequence would take minutes. All
  // finish before the next pass.
  const numbered = store.open().filter(({ nonce }) => nonce !== undefined);
  const done = await Promise.allSettled(numbered.sort(byUrgency).map((item) => track(context, item, pass)));
  for (const outcome of done) if (outcome.status === "rejected") throw outcome.reason;
}

async function toResult(
  { clients }: OutboxOptions,
  item: OutboxItem,
  status: OutboxResult["status"],
  signal: AbortSignal,
): Promise<OutboxResult> {
  const { minedHash, reason } = item;
  const receipt = minedHash === undefined ? undefined : await fullReceipt(clients, minedHash, signal);
  return {
    status,
    item,
    ...(receipt === undefined ? {} : { receipt }),
    ...(reason === undefined ? {} : { reason }),
  };
}

async function fullReceipt(
  clients: OutboxOptions["clients"],
  hash: Hex,
  signal: AbortSignal,
): Promise<TransactionReceipt | undefined> {
  const failover = getFailoverClient(clients);
  for (const client of failover === undefined ? clients : [failover, ...clients]) {
    try {
      return await client.getTransactionReceipt({ hash });
    } catch {
      signal.throwIfAborted();
    }
  }
  return undefined;
}
