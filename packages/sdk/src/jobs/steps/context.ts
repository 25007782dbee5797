import type { BlockSource } from "@quorate/chain/internal";
import { type Clock, type Logger, type MarketDomain, QuorateError, type Request } from "@quorate/core/internal";
import type { EnvelopeSigner, RelayClient } from "@quorate/wire";
import type { Address, Hex } from "viem";
import type { MarketClient } from "../../chain/clients/market-client.ts";
import type { Network } from "../../chain/clients/network.ts";
import type { TrustedHistory } from "../../market/trust/history.ts";
import type { TrustPolicy } from "../../market/trust/policy.ts";
import type { TrackRecordStore } from "../../market/trust/read-track-record.ts";
import type { PackageMaker } from "../../programs/make-package.ts";
import type { RunStore } from "../../store/run-store.ts";
import type { OpenedResult, SealedResult } from "./results/open-result.ts";
import type { Panel } from "./results/panel.ts";
import type { RequesterKeyStore } from "./storage/key-store.ts";
import type { StoredSelection } from "./storage/record.ts";

/** When the requester steps in as a keeper: submitting commitments and reveals, promoting spares, and settling. */
export type KeeperFallback = "off" | "late" | "always";

/**
 * A contract that requests and pays for jobs in the wallet's place, such as `JobOrders`. It has to make sure that no
 * job is paid for twice.
 */
export type RequesterContract = {
  readonly address: Address;
  /** The upper half of each request's nonce. */
  readonly noncePrefix: bigint;
  /** Has the contract announce a request. */
  announce(request: Request, signal: AbortSignal | undefined): Promise<{ readonly hash: Hex }>;
  /** Has the contract open a job. */
  open(request: Request, panel: StoredSelection, signal: AbortSignal | undefined): Promise<{ readonly hash: Hex }>;
};

/** The part of a `JobClient` that the single steps take: its options, with their defaults filled in. */
export type RequesterContext = {
  readonly client: MarketClient;
  readonly contract?: RequesterContract | undefined;
  readonly domain: MarketDomain;
  readonly relays: RelayClient;
  readonly keyStore: RequesterKeyStore;
  /** A job client's, which may have saved results. */
  readonly runStore?: RunStore | undefined;
  readonly trustPolicy: TrustPolicy;
  readonly history: TrustedHistory;
  /** If set, track records are read from the chain as needed, and `history` is unused. */
  readonly trackRecords?: TrackRecordStore | undefined;
  readonly roster?: Pick<Network, "foundingProviders" | "members"> | undefined;
  readonly clock: Clock;
  readonly logger: Logger;
  /** Signs relay messages instead of the wallet. */
  readonly signer?: EnvelopeSigner | undefined;
  /** How many relays must hold a package or message before it counts as published. */
  readonly leastRelays: number;
  readonly via?: "relays" | "chain" | "both" | undefined;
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
  /** What new jobs' keys are derived from. Undefined if they're random. */
  readonly secret?: Uint8Array | undefined;
  /** What stored jobs' keys may be derived from. */
  readonly earlierSecrets?: readonly Uint8Array[] | undefined;
  /** What its steps share. */
  readonly steps: {
    /** What a watch saw of a settlement, which saves the next read its search. */
    readonly panels: Map<Hex, Panel | "pruned">;
    /** How many jobs wait for a delivery. */
    waitingJobs: number;
  };
};

/** Who signs the requester's relay messages. Undefined without a wallet. */
export function getSigner({ signer, client: { wallet } }: RequesterContext): EnvelopeSigner | undefined {
  const account = wallet?.account;
  if (signer !== undefined || wallet === undefined || account === undefined) return signer;
  return {
    address: account.address,
    signTypedData: (typedData: Parameters<typeof wallet.signTypedData>[0]) =>
      wallet.signTypedData({ ...typedData, account }),
  };
}

/** The wallet's secrets that job keys may be derived from. */
export function listSecrets({ secret, earlierSecrets = [] }: RequesterContext): readonly Uint8Array[] {
  return secret === undefined ? earlierSecrets : [secret, ...earlierSecrets];
}

/** The code and message of any thrown value. */
export function explain(error: unknown): { readonly code: string; readonly message: string } {
  if (error instanceof QuorateError) return { code: error.code, message: error.message };
  return { code: "UNEXPECTED", message: error instanceof Error ? error.message : String(error) };
}
