import { pauseUnlessAborted } from "@quorate/core/internal";
import { type ChainProfile, chainOf, getTiming, withBlockTime } from "./chains.ts";
import { isLocalChain } from "./local-chains.ts";
import type { BlockSource, ChainWarning } from "./types.ts";

type Sample = { readonly number: number; readonly timestamp: number };

/** The shortest sample. Timestamps are whole seconds, and slots can be missed. */
const SAMPLE = { blocks: 100, seconds: 60 } as const;
/** A running follower doesn't wait for a hundred slow blocks. */
const MIN_WATCHED_BLOCKS = 20;
/** How far a block time may be from the expected one. Outages make blocks slower without any upgrade. */
const TOLERANCE = { faster: 0.85, slower: 2 } as const;
const MEASURE_TIMEOUT_MS = 10_000;
/** How long other endpoints get after the first one has answered. */
const GRACE_MS = 1_000;

function getAverageMs(earlier: Sample, newest: Sample): number {
  const blockMs = ((newest.timestamp - earlier.timestamp) * 1_000) / (newest.number - earlier.number);
  return Math.min(60_000, Math.max(100, Math.round(blockMs)));
}

/** Measures at one endpoint. Undefined if the chain is too young. */
async function measureAt(chainId: number, source: BlockSource, signal?: AbortSignal): Promise<number | undefined> {
  const known = chainOf(chainId);
  const blocks = Math.max(SAMPLE.blocks, Math.ceil((SAMPLE.seconds * 1_000) / (known?.blockMs ?? 60_000)));
  const newest = await source.latest(signal);
  if (known !== undefined && newest.number <= blocks) return undefined;
  const earlier = await source.header(Math.max(1, newest.number - blocks), signal);
  return earlier === undefined || earlier.number >= newest.number ? undefined : getAverageMs(earlier, newest);
}

/** Measures at all endpoints that answer in time. */
async function measureAtAll(
  chainId: number,
  sources: readonly BlockSource[],
  signal: AbortSignal,
): Promise<{ readonly isAnswered: boolean; readonly blockMs: number | undefined }> {
  const found: (number | undefined)[] = [];
  const stop = new AbortController();
  const inner = AbortSignal.any([signal, stop.signal]);
  const asked = sources.map(async (source) => found.push(await measureAt(chainId, source, inner)));
  await Promise.race([Promise.any(asked).catch(() => {}), pauseUnlessAborted(MEASURE_TIMEOUT_MS, inner)]);
  if (found.length > 0) await Promise.race([Promise.allSettled(asked), pauseUnlessAborted(GRACE_MS, inner)]);
  stop.abort();
  const sorted = found.filter((blockMs) => blockMs !== undefined).sort((a, b) => a - b);
  // Of two answers, the faster one is safe: it means more blocks to wait for and to read.
  return { isAnswered: found.length > 0, blockMs: sorted[Math.floor((sorted.length - 1) / 2)] };
}

/**
 * Measures a chain's recent block time in milliseconds, as the median over its RPC endpoints.
 *
 * @returns Undefined if no endpoint answers within 10 seconds, or the chain has too few blocks.
 */
export async function measureBlockTime(
  chainId: number,
  sources: readonly BlockSource[],
  signal: AbortSignal,
): Promise<number | undefined> {
  return (await measureAtAll(chainId, sources, signal)).blockMs;
}

/** A measurement can raise a known chain's block counts, but never lower them. */
function toProfile(chainId: number, blockMs: number | undefined): ChainProfile {
  const known = chainOf(chainId);
  const fits = known !== undefined && (blockMs === undefined || !isFaster(blockMs, known.blockMs));
  return fits ? known : withBlockTime(chainId, blockMs);
}

/**
 * Builds a chain's profile from the block time measured at an RPC endpoint. An unknown chain gets Ethereum's rules. A
 * known one keeps its built-in profile, unless its blocks have become faster.
 */
export async function measureChain(chainId: number, source: BlockSource, signal?: AbortSignal): Promise<ChainProfile> {
  try {
    return toProfile(chainId, await measureAt(chainId, source, signal));
  } catch (error) {
    return chainOf(chainId) ?? Promise.reject(error);
  }
}

/** Default polling interval in milliseconds. It lets the block time decide: see {@link resolvePollingProfile}. */
export const CHAINS_PACE_MS = 1_000;

/**
 * Measures a chain, and chooses how a long-running process polls it: less often for slower blocks, unless an interval
 * is configured.
 *
 * @returns No chain profile for a local chain, or for an unknown one if no endpoint responds in time.
 */
export async function resolvePollingProfile(
  chainId: number,
  sources: readonly BlockSource[],
  pollIntervalMs: number,
  signal: AbortSignal,
): Promise<{ readonly chain: ChainProfile | undefined; readonly pollIntervalMs: number }> {
  if (isLocalChain(chainId)) return { chain: undefined, pollIntervalMs };
  const { isAnswered, blockMs } = await measureAtAll(chainId, sources, signal);
  const chain = isAnswered ? toProfile(chainId, blockMs) : chainOf(chainId);
  const isChains = pollIntervalMs === CHAINS_PACE_MS && chain !== undefined;
  return { chain, pollIntervalMs: isChains ? getPollIntervalMs(chain) : pollIntervalMs };
}

/** Returns a polling interval that sees each block promptly, but polls at most once a second. */
export function getPollIntervalMs({ blockMs }: Pick<ChainProfile, "blockMs">): number {
  return Math.min(4_000, Math.max(1_000, Math.floor(blockMs / 2)));
}

/** Whether a duration is shorter than the expected one by more than a measurement's error. */
export function isFaster(ms: number, expectedMs: number): boolean {
  return ms < TOLERANCE.faster * expectedMs;
}

/**
 * Compares a measured block time with the expected one, both in milliseconds.
 *
 * @param expectedMs Default: that of the chain's built-in profile.
 */
export function findBlockTimeWarning(
  chainId: number,
  blockMs: number,
  expectedMs: number | undefined = chainOf(chainId)?.blockMs,
): ChainWarning | undefined {
  if (expectedMs === undefined) return undefined;
  const isSlower = blockMs > TOLERANCE.slower * expectedMs && !getTiming(chainId).isOnDemand;
  if (!isSlower && !isFaster(blockMs, expectedMs)) return undefined;
  const effect = isSlower
    ? "Confirmations take longer, so check that your windows leave time for them."
    : "Quorate waits as long as before, but reads more blocks, so check that your RPC plan keeps up.";
  const title = chainOf(chainId)?.title ?? `Chain ${chainId}`;
  const message = `${title} makes a block every ${blockMs / 1_000} s, not every ${expectedMs / 1_000} s. ${effect}`;
  return { code: "block-time", message };
}

/** Keeps measuring the block time from the heads that a follower sees anyway. */
export class BlockTimer {
  /** The latest measurement in milliseconds. */
  blockMs: number | undefined;
  #earlier: Sample | undefined;

  observe(head: Sample): void {
    const earlier = this.#earlier ?? head;
    this.#earlier = earlier;
    if (head.number - earlier.number < MIN_WATCHED_BLOCKS || head.timestamp - earlier.timestamp < SAMPLE.seconds)
      return;
    [this.blockMs, this.#earlier] = [getAverageMs(earlier, head), head];
  }
}
