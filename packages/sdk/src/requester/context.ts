import type { BlockSource } from "@quorate/chain";
import { type Clock, type Logger, type MarketDomain, QuorateError } from "@quorate/core";
import type { EnvelopeSigner, RelayClient } from "@quorate/wire";
import type { MarketClient } from "../client.ts";
import type { TrustedHistory } from "../trust/history.ts";
import type { TrustPolicy } from "../trust/policy.ts";
import type { RequesterKeyStore } from "./key-store.ts";
import type { PackageMaker } from "./make-package.ts";
import type { OpenedResult, SealedResult } from "./open-result.ts";

/** When the requester steps in as a keeper: submitting commitments and reveals, promoting spares, and settling. */
export type KeeperFallback = "off" | "late" | "always";

/** The dependencies that a requester's functions share. */
export type RequesterContext = {
  readonly client: MarketClient;
  readonly domain: MarketDomain;
  readonly relays: RelayClient;
  readonly keyStore: RequesterKeyStore;
  readonly policy: TrustPolicy;
  readonly history: TrustedHistory;
  readonly clock: Clock;
  readonly logger: Logger;
  /** Signs relay messages. Undefined for accounts that relays can't verify, such as smart accounts. */
  readonly signer: EnvelopeSigner | undefined;
  /** How many relays must hold a package or message before it counts as published. */
  readonly leastRelays: number;
  readonly sources: readonly BlockSource[];
  /** The market has no events before this block. */
  readonly fromBlock: number;
  /** Blocks to wait for before acting on an event. */
  readonly confirmations: number;
  readonly pollIntervalMs: number;
  readonly selfHelp: KeeperFallback;
  /** Encodes and encrypts packages, possibly in a worker. */
  readonly makePackage: PackageMaker;
  /** Decrypts and hashes a delivered result, possibly in a worker. */
  readonly openResult: (delivery: SealedResult) => Promise<OpenedResult>;
  /** The wallet's secrets that job keys are derived from. New jobs use the first. Empty if keys are random. */
  readonly secrets: readonly Uint8Array[];
};

/** The code and message of any thrown value. */
export function explain(error: unknown): { readonly code: string; readonly message: string } {
  if (error instanceof QuorateError) return { code: error.code, message: error.message };
  return { code: "UNEXPECTED", message: error instanceof Error ? error.message : String(error) };
}

/** @deprecated Use {@link KeeperFallback}. */
export type SelfHelp = KeeperFallback;
