import { DatabaseSync } from "node:sqlite";
import type { BlockHeader, BlockSource } from "@quorate/chain/internal";
import { FatalError, RetryableError } from "@quorate/core";
import { testAddress, testHash } from "@quorate/testkit";
import type { Envelope, PublishReport, RelayClient } from "@quorate/wire/internal";
import { type Policy, policySchema } from "../internal/config/policy.ts";
import type { RequestFacts } from "../internal/offers/judge-request.ts";
import type { ChainReader } from "../internal/runtime/chain-reader.ts";

/** A policy that accepts the testkit's request. */
export function buildPolicy(changes: Record<string, unknown> = {}): Policy {
  return policySchema.parse({
    version: 1,
    tokens: { [testAddress(0x70ce)]: { prices: { base: "1000" }, bond: { most: "10000000" } } },
    requesters: { mode: "any" },
    leastCalloutBps: 0,
    panel: { unknown: "accept" },
    ...changes,
  });
}

/** The facts about a request when no limit is near. */
export const RICH_FACTS: RequestFacts = {
  now: 1_000_000,
  provider: testAddress(0xb0b),
  free: 10n ** 12n,
  promised: 0n,
  liveOffers: 0,
  toRequester: { count: 0, promised: 0n },
  wasOpened: false,
  requesterFunds: 10n ** 12n,
  onProbation: false,
  gasBalance: 10n ** 18n,
  gasPrice: 10n ** 9n,
  openJobs: 0,
  callbackGas: 0,
  engineSupported: true,
};

/** An in-memory database. */
export function memoryDb(): DatabaseSync {
  return new DatabaseSync(":memory:");
}

/** A chain on which everybody is rich and nobody is on probation. */
export function fakeReader(changes: Partial<ChainReader> = {}): ChainReader {
  return {
    free: async () => 10n ** 18n,
    tokenBalance: async () => 10n ** 18n,
    reserve: async () => 0n,
    wasOpened: async () => false,
    authorization: async () => ({ maxBond: 10n ** 18n, minCommitWindow: 0, validUntil: 2 ** 39 }),
    onProbation: async () => false,
    probation: async () => 0,
    isReturnable: async () => false,
    gasBalance: async () => 10n ** 20n,
    gasPrice: async () => 1n,
    ...changes,
  };
}

/** In-memory relays, with blocks and messages by topic. */
export class FakeRelays {
  readonly blocks: Map<string, Uint8Array> = new Map();
  readonly messages: Envelope[] = [];
  /** The requested CIDs, in order. */
  readonly asked: string[] = [];

  client(): RelayClient {
    const report: PublishReport = { accepted: ["memory:"], failed: [] };
    const unused = (): never => {
      throw new FatalError("UNEXPECTED_CALL", "the test does not expect this call");
    };
    return {
      urls: ["memory:"],
      domain: { chainId: 31337, market: testAddress(1) },
      publish: async (envelope) => {
        this.messages.push(envelope);
        return report;
      },
      subscribe: unused,
      list: async (topic) => this.messages.filter((message) => message.topic === topic),
      putBlock: async (cid, bytes) => {
        this.blocks.set(cid, bytes);
        return report;
      },
      getBlock: async (cid) => {
        this.asked.push(cid);
        const block = this.blocks.get(cid);
        if (block === undefined) throw new RetryableError("BLOCK_NOT_FOUND", `no relay has ${cid}`);
        return block;
      },
      putProfile: unused,
      putPresence: unused,
      listProfiles: unused,
      putTerms: unused,
      listTerms: unused,
      getProfile: unused,
      status: unused,
    };
  }
}

/**
 * An RPC endpoint with one empty block per second.
 *
 * @param fork Changes the hashes.
 */
export function fakeSource(height: () => number, fork = 0): BlockSource {
  const header = (number: number): BlockHeader => ({
    number,
    hash: testHash(number * 10 + fork),
    parentHash: testHash((number - 1) * 10 + fork),
    timestamp: 1000 + number,
    logsBloom: `0x${"00".repeat(256)}`,
    verified: true,
  });
  return {
    name: "test",
    chainId: async () => 31337,
    latest: async () => header(height()),
    header: async (number) => (typeof number === "number" && number <= height() ? header(number) : undefined),
    headers: async (from, to) => Array.from({ length: to - from + 1 }, (_, index) => header(from + index)),
    logs: async () => [],
    logsRange: async () => [],
    finalized: async () => header(Math.max(0, height() - 5)),
  };
}
