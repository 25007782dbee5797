import type { DatabaseSync } from "node:sqlite";
import type { BlockSource, ChainProfile } from "@quorate/chain/internal";
import type { Address, Clock, Logger, MarketDomain } from "@quorate/core/internal";
import type { Keeper } from "@quorate/sdk/orders";
import type { Outbox } from "@quorate/service/internal";
import type { EnvelopeSigner, RelayClient } from "@quorate/wire";
import type { Policy } from "../config/policy.ts";
import type { ProvenNewcomers } from "../newcomers/proven-newcomers.ts";
import type { SandboxPort, WorkersPort } from "../performing/answer.ts";
import type { SharedBlocks } from "../performing/shared-blocks.ts";
import type { ChainReader } from "./chain-reader.ts";

/** What the agent needs for jobs that contracts order. */
export type OrderPorts = Pick<Keeper, "client" | "jobOrders" | "programStore"> & {
  /** The contract that `jobOrders` replaced. */
  readonly previousJobOrders?: Address | undefined;
};

/** The agent's dependencies and settings. */
export type AgentPorts = {
  /** The account that holds the bonds and the standing. */
  readonly provider: Address;
  readonly domain: MarketDomain;
  readonly policy: Policy;
  /** The accounts that the market's founders admitted. Each has a loss limit of its own. */
  readonly members?: readonly Address[] | undefined;
  /** The agent's key, or the provider's own. */
  readonly signer: EnvelopeSigner;
  /** A 32-byte secret from which salts and offer keys are derived. */
  readonly secret: Uint8Array;
  /** Journal, outbox and the follower's cursor. */
  readonly db: DatabaseSync;
  /** A separate database for the vote guard. */
  readonly votesDb: DatabaseSync;
  /** One per RPC endpoint, preferred first. */
  readonly sources: readonly BlockSource[];
  /** First block that may concern this provider. */
  readonly fromBlock: number;
  readonly reader: ChainReader;
  readonly relays: RelayClient;
  readonly outbox: Outbox;
  readonly sandbox: SandboxPort;
  /** If set, workers run the programs. Their capacity replaces `policy.maxConcurrentJobs`. */
  readonly workers?: WorkersPort | undefined;
  /** Caches public files that jobs share. Without it, they are downloaded for each job. */
  readonly sharedBlocks?: SharedBlocks;
  /** Without it, the agent keeps no orders, and treats `JobOrders` like any other requester. */
  readonly orders?: OrderPorts | undefined;
  /** Without it, only the policy says which providers are known. */
  readonly newcomers?: Pick<ProvenNewcomers, "refresh" | "list"> | undefined;
  readonly clock: Clock;
  readonly logger: Logger;
  /** The chain's timing. If set, the agent polls less often while it's idle. */
  readonly chain?: ChainProfile | undefined;
  /** Time between polls of the chain, in milliseconds. 1000 by default. */
  readonly pollIntervalMs?: number;
  /** The gas price that published prices and keeper fees follow, in wei with a rollup's data fee. */
  readonly prices?: { readonly gasPrice: bigint | undefined; noteGasPrice(wei: bigint): void };
  /** Formats a token's amounts in refusals. Base units by default. */
  readonly getFormat?: (token: Address) => (amount: bigint) => string;
  /** While it returns true, the agent finishes its work, but makes no offers and picks up no orders. */
  readonly isLeaving?: () => boolean;
  /** Called once, when the agent has caught up with the chain. */
  readonly onCaughtUp?: () => void;
};
