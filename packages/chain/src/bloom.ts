import { bytesToHex, type Hex, hexToBytes, keccak256 } from "viem";
import type { LogFilter, RawLog } from "./types.ts";

const bloomBytes = 256;
const positionCache = new Map<string, readonly number[]>();
const cacheLimit = 4096;

/** The three bits of an address or topic, as in the yellow paper, section 4.4.3. */
function bitPositions(item: Hex): readonly number[] {
  const key = item.toLowerCase();
  const known = positionCache.get(key);
  if (known !== undefined) return known;
  const hash = keccak256(hexToBytes(item), "bytes");
  const positions = [0, 2, 4].map((i) => (((hash[i] as number) << 8) | (hash[i + 1] as number)) & 2047);
  if (positionCache.size >= cacheLimit) positionCache.clear();
  positionCache.set(key, positions);
  return positions;
}

function hasBits(bloom: Uint8Array, item: Hex): boolean {
  return bitPositions(item).every((bit) => ((bloom[bloomBytes - 1 - (bit >> 3)] as number) & (1 << (bit & 7))) !== 0);
}

function asList<T>(value: T | readonly T[]): readonly T[] {
  return Array.isArray(value) ? (value as readonly T[]) : [value as T];
}

/** Checks whether a block with this `logsBloom` may contain a matching log. Only `false` is conclusive. */
export function bloomMayMatch(bloom: Hex, filter: LogFilter): boolean {
  const bits = hexToBytes(bloom);
  if (bits.length !== bloomBytes) return true;
  if (!asList(filter.address).some((address) => hasBits(bits, address))) return false;
  return (filter.topics ?? []).every(
    (choice) => choice === null || asList<Hex>(choice).some((topic) => hasBits(bits, topic)),
  );
}

/** Checks whether a block with this `logsBloom` may contain the log. Only `false` is conclusive. */
export function bloomHoldsLog(bloom: Hex, log: Pick<RawLog, "address" | "topics">): boolean {
  const bits = hexToBytes(bloom);
  if (bits.length !== bloomBytes) return false;
  return hasBits(bits, log.address) && log.topics.every((topic) => hasBits(bits, topic));
}

/** Computes the 256-byte bloom filter of logs. For all logs of a block, it equals the header's `logsBloom`. */
export function bloomOf(logs: readonly Pick<RawLog, "address" | "topics">[]): Hex {
  const bits = new Uint8Array(bloomBytes);
  for (const log of logs) {
    for (const item of [log.address, ...log.topics]) {
      for (const bit of bitPositions(item)) {
        const index = bloomBytes - 1 - (bit >> 3);
        bits[index] = (bits[index] as number) | (1 << (bit & 7));
      }
    }
  }
  return bytesToHex(bits);
}

/** Checks whether a log matches a filter, as `eth_getLogs` does. */
export function logMatches(log: Pick<RawLog, "address" | "topics">, filter: LogFilter): boolean {
  const same = (a: string, b: string): boolean => a.toLowerCase() === b.toLowerCase();
  if (!asList(filter.address).some((address) => same(address, log.address))) return false;
  return (filter.topics ?? []).every((choice, position) => {
    if (choice === null) return true;
    const topic = log.topics[position];
    return topic !== undefined && asList<Hex>(choice).some((wanted) => same(wanted, topic));
  });
}

/** Estimates the probability that unrelated logs make a bloom filter match. */
export function estimateFalsePositiveRate(bloom: Hex, filter: LogFilter): number {
  let bits = 0;
  for (const digit of bloom.slice(2))
    for (let rest = Number.parseInt(digit, 16); rest > 0; rest >>= 1) bits += rest & 1;
  // Each address or topic sets three bits.
  const one = (bits / 2048) ** 3;
  const anyOf = (choices: number): number => 1 - (1 - one) ** choices;
  const topics = (filter.topics ?? []).flatMap((topic) => (topic === null ? [] : [[topic].flat().length]));
  return [[filter.address].flat().length, ...topics].reduce((chance, choices) => chance * anyOf(choices), 1);
}
