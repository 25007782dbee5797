// Base, Optimism, Celo and zkSync have their own kinds of transactions, so their clients aren't a plain `PublicClient`.
// These types leave open just what differs. They take any chain's client, and still pass for viem's plain ones.
import type { Block, BlockTag, GetBlockParameters, PublicClient, TransactionReceipt, WalletClient } from "viem";

// biome-ignore lint/suspicious/noExplicitAny: no other type is assignable in both directions.
type Varies = any;

type Loosen<Value, Names> = { [Name in keyof Value]: Name extends Names ? Varies : Value[Name] };

type Returning<Action, Result> = Action extends (...given: infer Given) => unknown
  ? (...given: Given) => Promise<Result>
  : never;

type AnyBlock = Omit<Loosen<Block, "hash" | "logsBloom" | "nonce" | "number">, "transactions"> & {
  transactions: Varies[];
};

/** These are null until a transaction is mined. */
type Position = "blockHash" | "blockNumber" | "blockTimestamp" | "logIndex" | "transactionHash" | "transactionIndex";

type AnyReceipt = Omit<TransactionReceipt, "logs"> & { logs: Loosen<TransactionReceipt["logs"][number], Position>[] };

type CommonActions = {
  extend: (extension: (client: Varies) => Varies) => Varies;
  scope: Varies;
  sendRawTransactionSync: Returning<PublicClient["sendRawTransactionSync"], AnyReceipt>;
};

type ReadActions = CommonActions & {
  getBlock(parameters?: GetBlockParameters<boolean, BlockTag>): Promise<AnyBlock>;
  getBlockReceipts: Returning<PublicClient["getBlockReceipts"], AnyReceipt[]>;
  getTransaction: Returning<PublicClient["getTransaction"], Varies>;
  getTransactionConfirmations: (parameters: Varies) => Promise<bigint>;
  getTransactionReceipt: Returning<PublicClient["getTransactionReceipt"], AnyReceipt>;
  waitForTransactionReceipt: (
    parameters: Omit<Parameters<PublicClient["waitForTransactionReceipt"]>[0], "onReplaced"> & {
      onReplaced?: ((replacement: Varies) => void) | undefined;
    },
  ) => Promise<AnyReceipt>;
};

type WriteActions = CommonActions & {
  sendTransactionSync: (parameters: Varies) => Promise<AnyReceipt>;
  writeContractSync: (parameters: Varies) => Promise<AnyReceipt>;
};

/** A viem public client of any chain. */
export type AnyPublicClient = Omit<PublicClient, keyof ReadActions> & ReadActions;

/** A viem wallet client of any chain. */
export type AnyWalletClient = Omit<WalletClient, keyof WriteActions> & WriteActions;
