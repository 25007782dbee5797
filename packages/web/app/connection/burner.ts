import { testTokenAbi } from "@quorate/abi";
import { rpcTransport } from "@quorate/chain";
import { FatalError } from "@quorate/core";
import {
  type Address,
  createWalletClient,
  encodeFunctionData,
  type Hex,
  numberToHex,
  type PublicClient,
  parseEther,
  type WalletClient,
} from "viem";
import { privateKeyToAccount } from "viem/accounts";
import { type Connector, createConnector } from "wagmi";
import type { NetworkConfig } from "../../src/config.ts";
import { burnerKey } from "../data/test-wallets.ts";

/** Id of the connector. */
const BURNER_ID = "burner";

const GAS_ETHER = "10";
/** Whole tokens that a burner gets. */
const TOKENS = 5_000n;

/** Connects a key that this browser made, on a local chain. */
export function burnerConnector(network: NetworkConfig): ReturnType<typeof createConnector> {
  return createConnector((config) => {
    const [chain] = config.chains;
    const client = async (): Promise<WalletClient> =>
      createWalletClient({
        account: privateKeyToAccount(await burnerKey()),
        chain,
        transport: rpcTransport(network.rpc),
      });
    const isOn = async (): Promise<boolean> => (await config.storage?.getItem("burner.connected" as never)) === true;
    return {
      id: BURNER_ID,
      name: "Test wallet",
      type: BURNER_ID,
      async connect() {
        const { address } = privateKeyToAccount(await burnerKey());
        await config.storage?.setItem("burner.connected" as never, true as never);
        // The shape depends on a type parameter that this wallet, without capabilities, does not look at.
        return { accounts: [address] as never, chainId: network.chainId };
      },
      async disconnect() {
        await config.storage?.removeItem("burner.connected" as never);
        config.emitter.emit("disconnect");
      },
      async getAccounts() {
        return [privateKeyToAccount(await burnerKey()).address];
      },
      async getChainId() {
        return network.chainId;
      },
      async getProvider() {
        // Wallets are asked for it on each visit: a key is made for those who use it.
        return (await isOn()) ? await client() : undefined;
      },
      async getClient() {
        return await client();
      },
      async isAuthorized() {
        return await isOn();
      },
      onAccountsChanged() {},
      onChainChanged() {},
      onDisconnect() {},
    };
  });
}

/** Tells whether a connector is the burner wallet. */
export function isBurner(connector: Pick<Connector, "id"> | undefined): boolean {
  return connector?.id === BURNER_ID;
}

/**
 * Hands gas money and test tokens to an account of a local chain, from the chain's own unlocked account.
 *
 * @throws FatalError `FAUCET_EMPTY`, `FAUCET_FAILED`.
 */
export async function fundFromFaucet(
  client: PublicClient,
  account: Address,
  token: Address,
  decimals: number,
): Promise<void> {
  const [from] = (await client.request({ method: "eth_accounts" as never })) as unknown as Address[];
  if (from === undefined) {
    throw new FatalError(
      "FAUCET_EMPTY",
      "This local chain has no unlocked account to pay from. Send ether and test tokens to your address yourself.",
    );
  }

  const send = async (transaction: { to: Address; value?: Hex; data?: Hex }): Promise<Hex> => {
    const params = [{ from, ...transaction }];
    return (await client.request({ method: "eth_sendTransaction", params } as never)) as unknown as Hex;
  };

  const data = encodeFunctionData({
    abi: testTokenAbi,
    functionName: "mint",
    args: [account, TOKENS * 10n ** BigInt(decimals)],
  });
  const hashes = [
    await send({ to: account, value: numberToHex(parseEther(GAS_ETHER)) }),
    await send({ to: token, data }),
  ];

  for (const hash of hashes) {
    const receipt = await client.waitForTransactionReceipt({ hash, timeout: 30_000 });
    if (receipt.status !== "success")
      throw new FatalError("FAUCET_FAILED", `The transaction ${hash} of the local faucet was reverted.`);
  }
}
