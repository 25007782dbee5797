// A contract that orders jobs, for tests of the `order` commands.
import assert from "node:assert/strict";
import { CREATE2_PROXY } from "@quorate/sdk/internal/directory";
import {
  type Address,
  concat,
  createWalletClient,
  encodeDeployData,
  getCreate2Address,
  type Hex,
  http,
  parseAbi,
  publicActions,
} from "viem";
import { privateKeyToAccount } from "viem/accounts";
import { readSources, runCompiler } from "../../../scripts/verify/solidity.ts";

const SOURCE = "test/e2e/support/PausableConsumer.sol";
const abi = parseAbi([
  "constructor(address jobOrders, address token, address[] providers, uint96 maxPrice, address funder)",
  "function place(bytes32 programId, bytes input) returns (bytes32)",
  "function withdrawOrderFunds(address to, uint96 amount)",
  "function setPaused(bool paused)",
  "function lastOrderId() view returns (bytes32)",
  "function results(bytes32 orderId) view returns (bytes)",
]);

/** Compiled on import, because the compiler would block servers that a test runs in this process. */
const bytecode = compile();

export type ConsumerOptions = {
  readonly rpc: string;
  /** Of an account that can pay for gas. It's the consumer's funder. */
  readonly privateKey: Hex;
  readonly jobOrders: Address;
  readonly token: Address;
  readonly providers: readonly Address[];
  /** Per provider, in base units. It's also the bond and the keeper's fee. */
  readonly maxPrice: bigint;
  /** Deploys through the CREATE2 proxy. */
  readonly salt?: Hex;
};

export type Consumer = {
  readonly address: Address;
  /** Places an order, and returns its ID. */
  place(programId: Hex, input: Hex): Promise<Hex>;
  /** The ID that this order would get if it were placed next. */
  predictOrderId(programId: Hex, input: Hex): Promise<Hex>;
  /** Withdraws unspent funds, as the funder. */
  withdraw(to: Address, amount: bigint): Promise<void>;
  /** A paused consumer reverts when it gets a result. */
  setPaused(paused: boolean): Promise<void>;
  /** Undefined until the callback has succeeded. */
  getResult(orderId: Hex): Promise<Hex | undefined>;
};

/** Deploys the consumer. Fund it with `quorate order deposit AMOUNT --for ADDRESS`. */
export async function deployConsumer(options: ConsumerOptions): Promise<Consumer> {
  const { rpc, privateKey, jobOrders, token, providers, maxPrice, salt } = options;
  const account = privateKeyToAccount(privateKey);
  const client = createWalletClient({ account, transport: http(rpc), pollingInterval: 250 }).extend(publicActions);
  async function confirm(sending: Promise<Hex>) {
    const receipt = await client.waitForTransactionReceipt({ hash: await sending });
    assert.equal(receipt.status, "success");
    return receipt;
  }

  async function deploy(data: Hex): Promise<Address> {
    if (salt === undefined) {
      const { contractAddress } = await confirm(client.sendTransaction({ data, chain: null }));
      return contractAddress ?? assert.fail("nothing was deployed");
    }

    await confirm(client.sendTransaction({ to: CREATE2_PROXY, data: concat([salt, data]), chain: null }));
    return getCreate2Address({ from: CREATE2_PROXY, salt, bytecode: data });
  }

  const args = [jobOrders, token, providers, maxPrice, account.address] as const;
  const contract = { abi, address: await deploy(encodeDeployData({ abi, bytecode, args })), chain: null };

  return {
    address: contract.address,
    async place(programId, input) {
      await confirm(client.writeContract({ ...contract, functionName: "place", args: [programId, input] }));
      return client.readContract({ ...contract, functionName: "lastOrderId" });
    },
    async predictOrderId(programId, input) {
      const { result } = await client.simulateContract({
        abi,
        address: contract.address,
        functionName: "place",
        args: [programId, input],
      });
      return result;
    },
    async withdraw(to, amount) {
      await confirm(client.writeContract({ ...contract, functionName: "withdrawOrderFunds", args: [to, amount] }));
    },
    async setPaused(paused) {
      await confirm(client.writeContract({ ...contract, functionName: "setPaused", args: [paused] }));
    },
    async getResult(orderId) {
      const result = await client.readContract({ ...contract, functionName: "results", args: [orderId] });
      return result === "0x" ? undefined : result;
    },
  };
}

function compile(): Hex {
  const outputSelection = { [SOURCE]: { PausableConsumer: ["evm.bytecode.object"] } };
  const { contracts, errors } = runCompiler(readSources([SOURCE]), { outputSelection });
  const compiled = contracts?.[SOURCE]?.PausableConsumer as { evm: { bytecode: { object: string } } } | undefined;
  assert.ok(compiled, errors?.map((error) => error.formattedMessage).join("\n"));
  return `0x${compiled.evm.bytecode.object}`;
}
