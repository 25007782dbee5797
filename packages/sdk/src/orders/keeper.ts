import type { Logger, Package, SharedFile } from "@quorate/core/internal";
import type { RunResult } from "@quorate/sandbox";
import type { RelayClient } from "@quorate/wire";
import type { Address, Hex } from "viem";
import type { MarketClient } from "../chain/clients/market-client.ts";
import { requireAccount, sendCall, simulateCall } from "../chain/sending/send-call.ts";
import type { EncodedCall } from "../chain/sending/types.ts";
import type { RunProposal } from "../jobs/types.ts";
import type { PackageRunner } from "../programs/preview-package.ts";
import type { RunStore } from "../store/run-store.ts";
import type { PlacedOrder } from "./order.ts";
import { withOrderErrors } from "./order-errors.ts";
import type { OrderState } from "./read-orders.ts";

/** What a keeper does for an order. `prepare` loads and runs the program, and the others are transactions. */
export type KeeperStep = "prepare" | "announce" | "open" | "settle" | "deliver" | "fail";

/** A keeper's transaction. */
export type KeeperCall = EncodedCall & {
  readonly step: Exclude<KeeperStep, "prepare">;
  /** Chain time in Unix seconds after which it would revert, if there is one. */
  readonly validUntil?: number | undefined;
};

/** Sends a keeper's transactions without a wallet, for example through an outbox. */
export type KeeperSender = {
  /** The account that sends, stakes and earns. */
  readonly address: Address;
  /** Resolves once the call has succeeded on chain. */
  send(call: KeeperCall, signal: AbortSignal): Promise<{ readonly hash: Hex }>;
};

/** Who keeps orders, and with what. */
export type Keeper = {
  /** Its wallet sends, stakes and earns, unless there's a `sender`. */
  readonly client: MarketClient;
  /** Address of the `JobOrders` contract. */
  readonly jobOrders: Address;
  readonly relays: RelayClient;
  readonly sender?: KeeperSender | undefined;
  /** The provider whose turn it takes. The account must be that provider or its agent. Default: the account. */
  readonly provider?: Address | undefined;
  /** Runs a stranger's program, so isolate it from your keys. Default: the sandbox, in this thread. */
  readonly run?: PackageRunner | undefined;
  /** Caches programs, which RPC endpoints may prune. */
  readonly programStore?: Pick<RunStore, "get" | "put"> | undefined;
  /** Caches the blocks of shared files, which relays may drop. It calls `fetch` for a block that it lacks. */
  readonly cacheBlock?: ((cid: string, fetch: () => Promise<Uint8Array>) => Promise<Uint8Array>) | undefined;
  /** Returns a shared file if it's installed here. */
  readonly readInstalledFile?: ((file: SharedFile) => Promise<Uint8Array | undefined>) | undefined;
  readonly logger?: Logger | undefined;
};

/** A keeper's progress. */
export type KeeperEvent =
  /** The order's status, at the start and after each change. */
  | { readonly type: "state"; readonly state: OrderState }
  /** Nothing is due before `until`, which is chain time in Unix seconds. */
  | { readonly type: "waiting"; readonly step: KeeperStep; readonly until: number }
  | { readonly type: "ran"; readonly result: RunResult }
  | { readonly type: "sent"; readonly step: KeeperCall["step"]; readonly hash: Hex };

/** Callbacks and settings of `keepOrder`. */
export type KeepOrderOptions = {
  /** Stops this call, but not an open job. Any keeper can continue from there. */
  readonly signal?: AbortSignal | undefined;
  readonly onEvent?: ((event: KeeperEvent) => void) | undefined;
  /**
   * Called when a step fails. If it returns, the step is retried later, or left to other keepers if it's hopeless.
   * Default: throw errors that a retry can't fix.
   */
  readonly onError?: ((error: unknown, step: KeeperStep) => void) | undefined;
  /**
   * Asked before a program's shared files are fetched, and again with its local result. If `onError` lets the call go
   * on after a refusal, it's asked again at least once a turn.
   *
   * @returns Why the order isn't worth keeping, or undefined if it is.
   */
  readonly decline?: ((pkg: Package, result?: RunResult) => string | undefined) | undefined;
  /** Asked before the stake is locked. If it throws, the job isn't opened this time. */
  readonly confirm?: ((proposal: RunProposal) => void | Promise<void>) | undefined;
  /** Declines an order that could lock the stake for longer. Default: 7 days. */
  readonly maxLockSeconds?: number | undefined;
  /** Providers to seat before cheaper ones. */
  readonly preferred?: readonly Address[] | undefined;
  /** Providers to leave off the panel. */
  readonly excluded?: readonly Address[] | undefined;
  /**
   * Settles and ends the order as soon as the contract allows. By default, the job's keeper and earlier ranks go first,
   * so that keepers don't all pay for the same transaction.
   */
  readonly eager?: boolean | undefined;
  /**
   * Resolves when chain time reaches `until`, or the order may have changed after block `seenBlock`. Default: after a
   * polling interval.
   */
  readonly wait?: ((moment: { until: number; seenBlock: number }, signal: AbortSignal) => Promise<void>) | undefined;
};

/** What the steps for one order share. */
export type KeeperContext = Keeper &
  KeepOrderOptions &
  PlacedOrder & {
    readonly account: Address;
    readonly provider: Address;
    /** Also aborts when the order's state changes. */
    readonly signal: AbortSignal;
    /** Doesn't, because the keeper's own transaction changes it. */
    readonly sendSignal: AbortSignal;
  };

/** The account that a keeper sends from. */
export function getKeeperAccount({ sender, client }: Keeper): Address {
  return (sender ?? requireAccount(client)).address;
}

/** Sends a transaction, unless its simulation reverts. */
export async function sendKeeperCall(context: KeeperContext, call: KeeperCall): Promise<{ readonly hash: Hex }> {
  const { client, sender, account, sendSignal: signal } = context;
  const { step, to, data, value } = call;
  context.signal.throwIfAborted();
  if (sender !== undefined) await withOrderErrors(simulateCall(client, call, account));
  const { hash } = await withOrderErrors<{ readonly hash: Hex }>(
    sender?.send(call, signal) ?? sendCall(client, { to, data, value }, { signal }),
  );
  context.onEvent?.({ type: "sent", step, hash });
  return { hash };
}
