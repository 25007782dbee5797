import { type GasRules, getGasRules, isEndpointLate, parseRpcLimitError, withTimeout } from "@quorate/chain/internal";
import { getBackoffMs, type Logger, RetryableError } from "@quorate/core/internal";
import { type Hex, hexToBigInt, hexToNumber, numberToHex, type PublicClient } from "viem";

/** The block fields needed for fees and time. */
export type ChainHead = {
  readonly number: number;
  readonly hash: Hex;
  readonly timestamp: number;
  readonly baseFee: bigint | undefined;
  readonly gas: GasRules;
};

/** The receipt fields that the outbox needs. */
export type ReceiptView = {
  readonly hash: Hex;
  readonly blockNumber: number;
  readonly blockHash: Hex;
  readonly succeeded: boolean;
  readonly gasUsed: bigint;
  /** The total cost in wei, including a rollup's data fee. Absent if the endpoint omits the gas price. */
  readonly fee?: bigint | undefined;
};

/** An endpoint with its head and nonce. */
export type EndpointView = { readonly endpoint: Endpoint; readonly head: ChainHead; readonly nonce: number };

/** A response or an error. An error never means "no". */
export type Answer<T> =
  | { readonly endpoint: Endpoint; readonly value: T }
  | { readonly endpoint: Endpoint; readonly error: unknown };

/** The longest that a failing endpoint is skipped. */
const MAX_BACKOFF_MS = 30_000;

/**
 * Whether a delay has elapsed, with times in milliseconds. A start time that is further ahead than the delay means that
 * the clock was set back.
 */
export function hasElapsed(since: number, pauseMs: number, now: number): boolean {
  return now - since >= pauseMs || since - now > pauseMs;
}

/** A JSON-RPC endpoint with a timeout on every request. */
export class Endpoint {
  readonly name: string;
  readonly #client: PublicClient;
  readonly #timeoutMs: number;
  #chainId: number | undefined;
  #streak = 0;
  /** In milliseconds since the epoch. */
  #backoffUntil = 0;

  constructor(client: PublicClient, index: number, timeoutMs: number) {
    this.name = `${client.name}-${index}`;
    this.#client = client;
    this.#timeoutMs = timeoutMs;
  }

  /** Records whether the endpoint responded. A failing one is skipped for up to 30 seconds. */
  recordOutcome(failed: boolean, now: number): void {
    this.#streak = failed ? this.#streak + 1 : 0;
    this.#backoffUntil = failed ? now + getBackoffMs(this.#streak + 1, 1000, MAX_BACKOFF_MS) : 0;
  }

  /** Whether its backoff is over, and it isn't keeping other callers waiting. */
  isAvailable(now: number): boolean {
    if (isEndpointLate(this.#client)) return false;
    return this.#backoffUntil <= now || this.#backoffUntil - now > MAX_BACKOFF_MS;
  }

  /** Sends a request. Rejects with the client's error or a `TimeoutError`. */
  async request<T>(method: string, params: unknown[], signal: AbortSignal): Promise<T> {
    const request = this.#client.request as (
      args: { method: string; params: unknown[] },
      options: { retryCount: number; signal: AbortSignal },
    ) => Promise<T>;
    try {
      return await withTimeout(this.#timeoutMs, signal, (inner) =>
        request({ method, params }, { retryCount: 0, signal: inner }),
      );
    } catch (error) {
      // After an outage, the same URL may serve another chain.
      if (!isRpcAnswer(error)) this.#chainId = undefined;
      throw error;
    }
  }

  /** Reads the head and transaction count, after verifying the chain ID. */
  async view(chainId: number, address: Hex, signal: AbortSignal): Promise<EndpointView> {
    if (this.#chainId !== chainId) {
      this.#chainId = hexToNumber(await this.request<Hex>("eth_chainId", [], signal));
      if (this.#chainId !== chainId)
        throw new RetryableError(
          "CHAIN_MISMATCH",
          `${this.name} serves chain ${this.#chainId}, expected ${chainId}. Correct the RPC URL.`,
        );
    }

    // Read them in order, so that the count can be newer than the head, but never older.
    const block = await this.request<{ number: Hex; hash: Hex; timestamp: Hex; baseFeePerGas?: Hex; gasLimit: Hex }>(
      "eth_getBlockByNumber",
      ["latest", false],
      signal,
    );
    const nonce = hexToNumber(await this.request<Hex>("eth_getTransactionCount", [address, "latest"], signal));

    return {
      endpoint: this,
      nonce,
      head: {
        number: hexToNumber(block.number),
        hash: block.hash,
        timestamp: hexToNumber(block.timestamp),
        baseFee: block.baseFeePerGas === undefined ? undefined : hexToBigInt(block.baseFeePerGas),
        gas: getGasRules(block),
      },
    };
  }

  /** Reads a block's timestamp in Unix seconds. */
  async readTimestamp(number: number, signal: AbortSignal): Promise<number> {
    const params = [numberToHex(number), false];
    const block = await this.request<{ timestamp: Hex } | null>("eth_getBlockByNumber", params, signal);
    if (block === null) throw new RetryableError("SOURCE_UNAVAILABLE", `${this.name} doesn't have block ${number}.`);
    return hexToNumber(block.timestamp);
  }

  /** The receipt of a transaction, or `undefined` when the endpoint knows none, or has pruned it. */
  async receipt(hash: Hex, signal: AbortSignal): Promise<ReceiptView | undefined> {
    type RpcReceipt = {
      transactionHash: Hex;
      blockNumber: Hex | null;
      blockHash: Hex | null;
      status?: Hex;
      gasUsed: Hex;
      effectiveGasPrice?: Hex;
      l1Fee?: Hex;
    };

    const found = await this.request<RpcReceipt | null>("eth_getTransactionReceipt", [hash], signal).catch(
      (error: unknown) => {
        if (parseRpcLimitError(error)?.kind !== "pruned") throw error;
        return null;
      },
    );
    if (found === null || found === undefined || found.blockNumber === null || found.blockHash === null)
      return undefined;
    if (found.transactionHash.toLowerCase() !== hash.toLowerCase())
      throw new RetryableError("SOURCE_LIED", `${this.name} gave the receipt of another transaction.`);

    const gasUsed = hexToBigInt(found.gasUsed);
    const { effectiveGasPrice: price, l1Fee = "0x0" } = found;

    return {
      hash,
      blockNumber: hexToNumber(found.blockNumber),
      blockHash: found.blockHash,
      succeeded: found.status === "0x1",
      gasUsed,
      fee: price === undefined ? undefined : gasUsed * hexToBigInt(price) + hexToBigInt(l1Fee),
    };
  }
}

function isRpcAnswer(error: unknown): boolean {
  return !(error instanceof DOMException) && typeof (error as { code?: unknown } | null)?.code === "number";
}

/** Queries several endpoints at once, and returns each one's response or error in order. Only rejects on abort. */
export async function askAll<T>(
  endpoints: readonly Endpoint[],
  signal: AbortSignal,
  logger: Logger,
  question: (endpoint: Endpoint, index: number) => Promise<T>,
): Promise<Answer<T>[]> {
  const answers = await Promise.all(
    endpoints.map(async (endpoint, index): Promise<Answer<T>> => {
      try {
        return { endpoint, value: await question(endpoint, index) };
      } catch (error) {
        return { endpoint, error };
      }
    }),
  );
  signal.throwIfAborted();

  for (const answer of answers) {
    if ("error" in answer)
      logger.debug("outbox.endpoint-failed", { endpoint: answer.endpoint.name, error: answer.error });
  }
  return answers;
}
