// Draws that pass every check, so that a test can change one thing.
import type { TestContext } from "node:test";
import {
  argumentsOf,
  type FixedDraw,
  findProgram,
  formatSeedSource,
  type Program,
  type SeedSource,
} from "@quorate/programs/internal";
import { type Hex, type PublicClient, sha256, stringToHex } from "viem";
import { getRoundTime, quicknet } from "../chain/draws/beacons.ts";
import { getDrawDigest } from "../chain/draws/registry.ts";

export const DRAW = findProgram("draw") as Program;
export const LOCKED: FixedDraw = {
  list: sha256(stringToHex(DRAW.example.text)).slice(2),
  program: DRAW.sha256,
  settings: ["seats=1"],
};

/** A round that drand quicknet published. */
export const BY_BEACON = {
  id: { name: "May raffle" },
  beacon: "drand quicknet",
  round: 1_000,
  signature: "b44679b9a59af2ec876b1a6b1ad52ea9b1615fc3982b19576350f93447cb1125e342b73a8dd2bacbe47e4b6b63ed5e39",
} as const;
export const BY_BLOCK = { id: { name: "May raffle" }, block: 100n } as const;

/** That round's randomness, and every block's hash. */
export const SEED: Hex = sha256(`0x${BY_BEACON.signature}`);

/** The time of that round and that block. Blocks are a second apart. */
export const SEED_TIME: number = getRoundTime(quicknet, BY_BEACON.round);
export const COMMITTED_AT: number = SEED_TIME - quicknet.margin;

export function getDrawArguments(source: SeedSource | string, changes: Record<string, string> = {}): readonly string[] {
  const from = typeof source === "string" ? source : formatSeedSource(source);
  return argumentsOf({ seats: "1", seed: SEED, from, ...changes });
}

/** Makes a relay answer every request with that round. */
export function serveDrand(t: TestContext): { readonly beaconRelays: readonly string[] } {
  t.mock.method(globalThis, "fetch", async () => Response.json(BY_BEACON));
  return { beaconRelays: ["http://127.0.0.1"] };
}

export type Registered = { readonly committedAt?: number; readonly seedTime?: number; readonly number?: bigint };

/** A chain whose registry has the draw. Other contracts are read through `others`. */
export function createDrawChain(source: SeedSource, changes: Registered = {}, others?: PublicClient): PublicClient {
  const { committedAt = COMMITTED_AT, seedTime = SEED_TIME, number = 1n } = changes;
  const digest = getDrawDigest(LOCKED, "block" in source ? "block" : source.beacon);
  const views: Readonly<Record<string, unknown>> = {
    commitments: [digest, committedAt, seedTime, number],
    drawCount: 1n,
  };

  return {
    ...others,
    getCode: async () => "0xfe",
    readContract: async (call: { functionName: string }) =>
      views[call.functionName] ?? others?.readContract(call as never),
    getBlock: async ({ blockNumber = 0n }) => ({
      hash: SEED,
      timestamp: BigInt(SEED_TIME) + blockNumber - BY_BLOCK.block,
    }),
  } as unknown as PublicClient;
}
