import { jobMarketAbi } from "@quorate/abi";
import { pause, silentLogger, systemClock } from "@quorate/core/internal";
import { testAddress, testDomain, testHash } from "@quorate/testkit";
import {
  type Address,
  BaseError,
  createWalletClient,
  custom,
  decodeFunctionData,
  encodeErrorResult,
  erc20Abi,
  type Hex,
  keccak256,
  type LocalAccount,
  parseAbi,
  parseTransaction,
  RpcRequestError,
  serializeTransaction,
  TransactionNotFoundError,
  TransactionReceiptNotFoundError,
  type TransactionSerializable,
  toHex,
} from "viem";
import { toAccount } from "viem/accounts";
import { encodeWithdraw } from "../chain/actions/withdraw.ts";
import type { MarketClient } from "../chain/clients/market-client.ts";
import type { JournaledSender, SendProgress, SentTransaction } from "../chain/sending/send-journal.ts";
import type { EncodedCall } from "../chain/sending/types.ts";

export const PAYER: Address = testAddress(0xa11ce);
export const TOKEN: Address = testAddress(0x70ce);

/** A call that spends from the payer's balance. */
export const CALL: EncodedCall = encodeWithdraw({ market: testDomain.market, token: TOKEN, to: PAYER, amount: 1n });

const SIGNATURE: Hex = `0x${"11".repeat(64)}1b`;

/** The fake chain checks no signature, so this account saves the time of making them. */
export const payerKey: LocalAccount = toAccount({
  address: PAYER,
  signTransaction: async (transaction) => serializeTransaction(transaction),
  signMessage: async () => SIGNATURE,
  signTypedData: async () => SIGNATURE,
});

export type FakeTransaction = {
  readonly hash: Hex;
  readonly from: Address;
  readonly nonce: number;
  readonly input: Hex;
  readonly maxFeePerGas?: bigint | undefined;
  readonly maxPriorityFeePerGas?: bigint | undefined;
  blockNumber?: bigint;
  status?: "success" | "reverted";
  /** Set while the endpoint has its block, but not its receipt. */
  lacksReceipt?: boolean;
};

export type Signed = SentTransaction<"open"> & { readonly raw: Hex; readonly nonce: number };

/** A transaction of the payer that pays the fake chain's going rate, as a journal has it. */
export function signPayment(nonce = 0, changes: Partial<TransactionSerializable> = {}): Signed {
  const fields = { ...CALL, chainId: testDomain.chainId, nonce, maxFeePerGas: 110n, maxPriorityFeePerGas: 10n };
  const raw = serializeTransaction({ ...fields, ...changes } as TransactionSerializable);
  return { purpose: "open", hash: keccak256(raw), raw, nonce, from: PAYER, sentAt: Date.now() };
}

export function rpcError(message: string, code = -32_000, data?: Hex): Error {
  return new RpcRequestError({ body: {}, url: "", error: { code, message, data } });
}

/** What an endpoint answers to a call that reverts with a reason. */
export function revertWith(reason: string): Error {
  const data = encodeErrorResult({ abi: parseAbi(["error Error(string)"]), args: [reason] });
  return rpcError("execution reverted", 3, data);
}

export const failWith = (error: unknown) => (): Promise<never> => Promise.reject(error);

/** A request that gets no response. */
export const hangUp: () => Promise<never> = failWith(new BaseError("socket hang up"));

/** A sender with its journal in memory. */
export function createTestSender(
  client: MarketClient,
  saved: Partial<SendProgress> = {},
  options: Partial<JournaledSender<string>> = {},
): JournaledSender<string> {
  let progress: SendProgress = { transactions: [], ...saved };
  const save = async (next: SendProgress): Promise<void> => {
    progress = next;
  };
  const defaults = { clock: systemClock, logger: silentLogger, confirmations: 1, timeoutMs: 20_000, about: {} };
  return { ...defaults, client, load: async () => progress, save, ...options };
}

// biome-ignore lint/suspicious/noExplicitAny: each handler has its own parameters.
type Handlers = Record<string, (parameters: any) => unknown>;

/** A transaction pool and blocks without an EVM, for one payer. A test changes its fields, and replaces its handlers. */
export class FakeChain {
  head = 20n;
  timestamp = 1_900_000_000;
  baseFee: bigint | null = 100n;
  tip = 10n;
  /** Whether a transaction is mined as soon as it's sent. */
  isMining = true;
  onMined: (transaction: FakeTransaction) => void = () => {};
  /** Everything that reached the endpoint from a client, repeats included. */
  readonly sent: FakeTransaction[] = [];
  readonly #known = new Map<Hex, FakeTransaction>();

  /** The contracts' view functions. Any other reverts. */
  readonly views: Handlers = { accountOf: () => [0n, 0n], balanceOf: () => 10n ** 9n, allowance: () => 0n };

  /** viem's public actions. */
  readonly node: Handlers = {
    getChainId: async () => testDomain.chainId,
    getCode: async ({ address }) => (address === PAYER ? undefined : "0xfe"),
    call: async () => ({}),
    readContract: async ({ functionName, args }) => (this.views[functionName] ?? failWith(revertWith("")))(args),
    request: async ({ method }) => toHex(method === "eth_blockNumber" ? this.head : 21_000),
    estimateMaxPriorityFeePerGas: async () => this.tip,
    prepareTransactionRequest: async (request) => ({ ...request, maxFeePerGas: 110n, maxPriorityFeePerGas: 10n }),
    sendRawTransaction: async ({ serializedTransaction }) => this.#receive(toTransaction(serializedTransaction)),
    getBlock: async ({ blockNumber = this.head } = {}) => ({
      number: blockNumber,
      timestamp: BigInt(this.timestamp),
      baseFeePerGas: this.baseFee,
      gasLimit: 30_000_000n,
      transactions: [...this.#known.values()].filter((each) => each.blockNumber === blockNumber),
    }),
    getTransactionCount: async ({ blockTag, blockNumber = this.head }) =>
      this.#getNextNonce(blockTag === "pending" ? Infinity : blockNumber),
    getTransaction: async ({ hash }) => {
      const found = this.#known.get(hash);
      if (found === undefined) throw new TransactionNotFoundError({ hash });
      return { ...found, blockHash: found.status === undefined ? null : testHash(1) };
    },
    getTransactionReceipt: async ({ hash }) =>
      this.#findReceipt(hash) ?? Promise.reject(new TransactionReceiptNotFoundError({ hash })),
    waitForTransactionReceipt: async ({ hash, timeout, signal }) => {
      for (let waited = 0; waited < timeout && !this.#findReceipt(hash); waited += 1_000) await pause(1_000, signal);
      return this.#findReceipt(hash) ?? hangUp();
    },
  };

  /** A wallet's methods. Any other is unsupported. */
  readonly wallet: Handlers = {
    eth_chainId: () => toHex(testDomain.chainId),
    eth_sendTransaction: ([{ data, nonce = this.#getNextNonce(Infinity) }]) =>
      this.#receive({ hash: testHash(1_000 + this.sent.length), from: PAYER, nonce: Number(nonce), input: data }),
  };

  /** Signs in this process. */
  readonly keyClient: MarketClient = this.#connect(payerKey);
  /** Asks a wallet to sign and send. */
  readonly walletClient: MarketClient = this.#connect(PAYER);

  /** Puts a transaction into the pool. */
  add({ raw }: Signed): FakeTransaction {
    return this.#keep(toTransaction(raw));
  }

  /** Mines a transaction in a new block. */
  mine(given: Signed | FakeTransaction, changes: Partial<FakeTransaction> = {}): FakeTransaction {
    const transaction = "raw" in given ? this.add(given) : given;
    this.head += 1n;
    Object.assign(transaction, { blockNumber: this.head, status: "success" }, changes);
    this.onMined(transaction);
    return transaction;
  }

  /** Lets the wallet take call batches (EIP-5792), under an ID of its own. Returns the batches that it gets. */
  enableBatches(capabilities: object = { atomic: { status: "supported" } }): readonly (readonly string[])[] {
    const batches: (readonly string[])[] = [];
    const receipts = [
      { transactionHash: this.mine(signPayment()).hash, status: "0x1", blockNumber: "0x1", gasUsed: "0x1" },
    ];

    this.wallet.wallet_getCapabilities = () => ({ "0x0": capabilities });
    this.wallet.wallet_getCallsStatus = () => ({ status: 200, receipts });
    this.wallet.wallet_sendCalls = ([{ calls }]: [{ calls: readonly EncodedCall[] }]) => {
      batches.push(calls.map(({ data }) => nameCall(data)));
      return { id: "batch" };
    };
    return batches;
  }

  /** The function of each transaction in `sent`. */
  listCalls(): readonly string[] {
    return this.sent.map(({ input }) => nameCall(input));
  }

  #connect(account: LocalAccount | Address): MarketClient {
    const request = async ({ method, params }: { method: string; params: unknown }): Promise<unknown> =>
      (this.wallet[method] ?? failWith(rpcError("Method not found", -32_601)))(params);
    return {
      ...testDomain,
      agreement: 1,
      public: Object.assign(this.node, { transport: {}, pollingInterval: 1_000 }) as never,
      wallet: createWalletClient({ account, transport: custom({ request }, { retryCount: 0 }) }),
    };
  }

  #keep(transaction: FakeTransaction): FakeTransaction {
    const known = this.#known.get(transaction.hash) ?? transaction;
    this.#known.set(known.hash, known);
    return known;
  }

  #receive(given: FakeTransaction): Hex {
    const transaction = this.#keep(given);
    this.sent.push(transaction);

    const isNext = transaction.nonce === this.#getNextNonce(this.head);
    const paysEnough = (transaction.maxFeePerGas ?? Infinity) >= (this.baseFee ?? 0n);
    if (this.isMining && isNext && paysEnough) this.mine(transaction);
    return transaction.hash;
  }

  #getNextNonce(atBlock: bigint | number): number {
    const own = [...this.#known.values()].filter(
      ({ from, blockNumber = Infinity }) => from === PAYER && blockNumber <= atBlock,
    );
    return Math.max(0, ...own.map(({ nonce }) => nonce + 1));
  }

  #findReceipt(hash: Hex): object | undefined {
    const { status, blockNumber, lacksReceipt } = this.#known.get(hash) ?? {};
    return status === undefined || lacksReceipt ? undefined : { transactionHash: hash, status, blockNumber };
  }
}

function toTransaction(raw: Hex): FakeTransaction {
  const { nonce = 0, data = "0x", maxFeePerGas, maxPriorityFeePerGas } = parseTransaction(raw);
  return { hash: keccak256(raw), from: PAYER, nonce, input: data, maxFeePerGas, maxPriorityFeePerGas };
}

function nameCall(data: Hex): string {
  return decodeFunctionData({ abi: [...erc20Abi, ...jobMarketAbi], data }).functionName;
}
