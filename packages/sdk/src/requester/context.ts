import type { BlockSource } from "@quorate/chain";
import { type Clock, type Logger, type MarketDomain, QuorateError } from "@quorate/core";
import type { EnvelopeSigner, RelayClient } from "@quorate/wire";
import type { MarketClient } from "../client.ts";
import type { TrustedHistory } from "../trust/history.ts";
import type { TrustPolicy } from "../trust/policy.ts";
import type { RequesterKeyStore } from "./key-store.ts";
import type { PackageMaker } from "./make-package.ts";
import type { OpenedResult, SealedResult } from "./open-result.ts";

/** When the requester does what is others' duty: carry commitments and openings, promote, settle. */
export type SelfHelp = "off" | "late" | "always";

/** Everything that the requester's parts work with. */
export type RequesterContext = {
  readonly client: MarketClient;
  readonly domain: MarketDomain;
  readonly relays: RelayClient;
  readonly keyStore: RequesterKeyStore;
  readonly policy: TrustPolicy;
  readonly history: TrustedHistory;
  readonly clock: Clock;
  readonly logger: Logger;
  /** Signs relay messages; undefined for an account that relays cannot verify, such as a smart account. */
  readonly signer: EnvelopeSigner | undefined;
  /** Relays that must hold a package or message before it counts as published. */
  readonly leastRelays: number;
  readonly sources: readonly BlockSource[];
  /** No event of the market lies before this block. */
  readonly fromBlock: number;
  /** Blocks from which on an event is acted on. */
  readonly confirmations: number;
  /** Milliseconds between looks at the chain. */
  readonly pollIntervalMs: number;
  readonly selfHelp: SelfHelp;
  /** Encodes and encrypts packages, here or elsewhere. */
  readonly makePackage: PackageMaker;
  /** Opens and hashes a delivered result, here or elsewhere. */
  readonly openResult: (delivery: SealedResult) => Promise<OpenedResult>;
  /** Secrets of the wallet that keys may follow from, that of new jobs first; empty where keys are random. */
  readonly secrets: readonly Uint8Array[];
};

/**
 * Code and message of anything that was thrown.
 *
 * @param error What was thrown.
 */
export function explain(error: unknown): { readonly code: string; readonly message: string } {
  if (error instanceof QuorateError) return { code: error.code, message: error.message };
  return { code: "UNEXPECTED", message: error instanceof Error ? error.message : String(error) };
}
