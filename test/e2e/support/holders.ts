import { testTokenAbi } from "@quorate/abi";
import { testTokenArtifact } from "@quorate/abi/artifacts";
import { utf8 } from "@quorate/core/internal";
import type { EventsRecipe, FetchedOrigin, MarketClient } from "@quorate/sdk/internal";
import type { Abi, Account, Address, Hex, TransactionReceipt, WalletClient } from "viem";
import { generatePrivateKey, privateKeyToAddress } from "viem/accounts";

/** Makes an address that has nothing yet. */
export const newAddress = (): Address => privateKeyToAddress(generatePrivateKey());

/** A deployed contract. */
export type Contract = {
  readonly address: Address;
  readonly block: number;
  /** Sends a call, and waits until it's mined. */
  call(functionName: string, args?: readonly unknown[]): Promise<TransactionReceipt>;
};

/** Deploys a contract with a client's wallet. */
export async function deploy(
  client: Pick<MarketClient, "public" | "wallet">,
  { abi, bytecode }: { readonly abi: Abi; readonly bytecode: Hex },
  args: readonly unknown[],
): Promise<Contract> {
  const wallet = client.wallet as WalletClient;
  const sender = { account: wallet.account as Account, chain: wallet.chain, abi };
  const mined = (hash: Hex) => client.public.waitForTransactionReceipt({ hash });
  const receipt = await mined(await wallet.deployContract({ ...sender, bytecode, args }));
  const address = receipt.contractAddress as Address;
  return {
    address,
    block: Number(receipt.blockNumber),
    call: async (functionName, args = []) =>
      mined(await wallet.writeContract({ ...sender, address, functionName, args })),
  };
}

/** Deploys a token of which the client's account and two others end up with 600, 300 and 100. */
export async function deployHeldToken(client: MarketClient): Promise<{
  readonly token: Contract;
  readonly holders: readonly [Address, Address, Address];
  readonly recipe: EventsRecipe;
}> {
  const token = await deploy(client, { abi: testTokenAbi, bytecode: testTokenArtifact.bytecode }, ["Club", "CLUB", 0]);
  const holders = [client.wallet?.account?.address as Address, newAddress(), newAddress()] as const;
  await token.call("mint", [holders[0], 1_000n]);
  await token.call("transfer", [holders[1], 300n]);
  await token.call("transfer", [holders[2], 100n]);
  const recipe: EventsRecipe = {
    version: 1,
    kind: "events",
    file: "transfers.csv",
    chainId: client.chainId,
    contract: token.address,
    event: "Transfer(address indexed from, address indexed to, uint256 value)",
    fromBlock: token.block,
  };
  return { token, holders, recipe };
}

/** Changes line 3 of that token's transfers, which takes 200 from the second holder. */
export function changeOneLine(fetched: FetchedOrigin): FetchedOrigin {
  return { ...fetched, bytes: utf8(new TextDecoder().decode(fetched.bytes).replace(",300\n", ",100\n")) };
}
