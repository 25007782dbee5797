import { testTokenAbi } from "@quorate/abi";
import type { Address } from "@quorate/core";
import { erc20Abi, type PublicClient, zeroAddress } from "viem";

/**
 * Sums what every holder of a token has, the market and burnt money inside it included. Holders are all accounts that ever received it.
 *
 * @param client - Node.
 * @param token - Token.
 * @param fromBlock - Block of its deployment.
 * @returns Base units.
 */
export async function sumOfBalances(client: PublicClient, token: Address, fromBlock: number): Promise<bigint> {
  return (await readSupply(client, token, fromBlock)).held;
}

/**
 * Tells how much of a token appeared or vanished: the {@link sumOfBalances}, less what was minted.
 *
 * @param client - Node.
 * @param token - Token.
 * @param fromBlock - Block of its deployment.
 * @returns Base units; zero where every unit is accounted for.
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
  // Others go on paying meanwhile: everything is read as of one block.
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
