import { testTokenAbi } from "@quorate/abi";
import { type Address, FatalError } from "@quorate/core/internal";
import { BaseError, encodeFunctionData, type Hex, type PublicClient, parseEther, RpcRequestError, toHex } from "viem";

/** Hands out ether and test tokens on a local chain. */
export type Faucet = {
  /** Sends ether and mints tokens, and waits until both are mined. */
  fund(accounts: readonly Funding[]): Promise<void>;
};

/** What one account gets. */
export type Funding = {
  readonly account: Address;
  /** Ether for gas. Defaults to none. */
  readonly ether?: string;
  /** The amount of each test token, in base units. Defaults to none. */
  readonly tokens?: bigint;
};

/**
 * Creates a faucet that pays from the local chain's unlocked account, which no actor uses.
 *
 * @param tokens - Test tokens that anyone can mint.
 */
export function createFaucet(client: PublicClient, ...tokens: readonly Address[]): Faucet {
  return {
    async fund(accounts) {
      const [from] = (await client.request({ method: "eth_accounts" as never })) as unknown as Address[];
      if (from === undefined) {
        throw new FatalError(
          "FAUCET_EMPTY",
          "The chain has no unlocked account to pay from: the local market only works on the chain it starts itself.",
        );
      }
      const hashes: Hex[] = [];
      for (const { account, ether, tokens: amount } of accounts) {
        if (ether !== undefined) hashes.push(await send({ from, to: account, value: toHex(parseEther(ether)) }));
        if (amount !== undefined) {
          const data = encodeFunctionData({ abi: testTokenAbi, functionName: "mint", args: [account, amount] });
          for (const token of tokens) hashes.push(await send({ from, to: token, data }));
        }
      }
      for (const hash of hashes) {
        const receipt = await client.waitForTransactionReceipt({ hash, timeout: 30_000, pollingInterval: 200 });
        if (receipt.status !== "success")
          throw new FatalError("FAUCET_FAILED", `The faucet's transaction ${hash} was reverted.`);
      }
    },
  };

  async function send(transaction: { from: Address; to: Address; value?: Hex; data?: Hex }): Promise<Hex> {
    try {
      return (await client.request({ method: "eth_sendTransaction" as never, params: [transaction] as never })) as Hex;
    } catch (error) {
      if (!(error instanceof BaseError && error.walk((cause) => cause instanceof RpcRequestError))) throw error;
      const message =
        transaction.data === undefined
          ? `The faucet couldn't send ether to ${transaction.to}. Check the address: a contract may not accept ether.`
          : `The faucet couldn't mint ${transaction.to}. Check that it's a test token of the local market.`;
      throw new FatalError("FAUCET_FAILED", message, { cause: error });
    }
  }
}
