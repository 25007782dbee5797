import { testTokenAbi } from "@quorate/abi";
import type { Address } from "@quorate/core/internal";
import { erc20Abi, type PublicClient, zeroAddress } from "viem";

/**
 * Sums a token's balances in base units, over every account that ever received it. That includes the market, which also
 * holds burned funds.
 *
 * @param fromBlock - The token's deployment block.
 */
export async function sumOfBalances(client: PublicClient, token: Address, fromBlock: number): Promise<bigint> {
  return (await readSupply(client, token, fromBlock)).held;
}

/**
 * How much of a token appeared or vanished: the {@link sumOfBalances} minus the minted supply, in base units. This
 * checks the token, and says nothing about a market's ledger.
 *
 * @param fromBlock - The token's deployment block.
 */
export async function unaccountedMoney(client: PublicClient, token: Address, fromBlock: number): Promise<bigint> {
  const { held, minted } = await readSupply(client, token, fromBlock);
  return held - minted;
}

async function readSupply(
  client: PublicClient,
  token: Address,
  fromBlock: number,
): Promise<{ held: bigint; minted: bigint }> {
  // Payments continue meanwhile, so everything is read at one block.
  const blockNumber = await client.getBlockNumber({ cacheTime: 0 });
  const transfers = await client.getContractEvents({
    address: token,
    abi: testTokenAbi,
    eventName: "Transfer",
    fromBlock: BigInt(fromBlock),
    toBlock: blockNumber,
  });
  const holders = new Set<Address>();
  let minted = 0n;
  for (const { args } of transfers) {
    const { from, to, value = 0n } = args;
    if (from === zeroAddress) minted += value;
    if (to !== undefined) holders.add(to);
  }
  const balances = await Promise.all(
    [...holders].map((holder) =>
      client.readContract({ address: token, abi: erc20Abi, functionName: "balanceOf", args: [holder], blockNumber }),
    ),
  );
  return { held: balances.reduce((sum, balance) => sum + balance, 0n), minted };
}
