// A contract that orders jobs, for tests of the `order` commands.
import assert from "node:assert/strict";
import { type Address, createWalletClient, type Hex, http, parseAbi, publicActions } from "viem";
import { privateKeyToAccount } from "viem/accounts";
import { readSources, runCompiler } from "../../../scripts/verify/solidity.ts";

const SOURCE = "test/e2e/support/PausableConsumer.sol";
const abi = parseAbi([
  "constructor(address jobOrders, address token, address[] providers, uint96 maxPrice)",
  "function place(bytes32 programId, bytes input)",
  "function setPaused(bool paused)",
  "function lastOrderId() view returns (bytes32)",
  "function results(bytes32 orderId) view returns (bytes)",
]);

/** Compiled on import, because the compiler would block servers that a test runs in this process. */
const bytecode = compile();

export type ConsumerOptions = {
  readonly rpc: string;
  /** Of an account that can pay for gas. */
  readonly privateKey: Hex;
  readonly jobOrders: Address;
  readonly token: Address;
  readonly providers: readonly Address[];
  /** Per provider, in base units. It's also the bond and the keeper's fee. */
  readonly maxPrice: bigint;
};

export type Consumer = {
  readonly address: Address;
  /** Places an order, and returns its ID. */
  place(programId: Hex, input: Hex): Promise<Hex>;
  /** A paused consumer reverts when it gets a result. */
  setPaused(paused: boolean): Promise<void>;
  /** Undefined until the callback has succeeded. */
  getResult(orderId: Hex): Promise<Hex | undefined>;
};

/** Deploys the consumer. Fund it with `quorate order deposit AMOUNT --for ADDRESS`. */
export async function deployConsumer(options: ConsumerOptions): Promise<Consumer> {
  const { rpc, privateKey, jobOrders, token, providers, maxPrice } = options;
  const account = privateKeyToAccount(privateKey);
  const client = createWalletClient({ account, transport: http(rpc), pollingInterval: 250 }).extend(publicActions);
  async function confirm(sending: Promise<Hex>) {
    const receipt = await client.waitForTransactionReceipt({ hash: await sending });
    assert.equal(receipt.status, "success");
    return receipt;
  }

  const args = [jobOrders, token, providers, maxPrice] as const;
  const { contractAddress } = await confirm(client.deployContract({ abi, bytecode, args, chain: null }));
  const contract = { abi, address: contractAddress ?? assert.fail("nothing was deployed"), chain: null };

  return {
    address: contract.address,
    async place(programId, input) {
      await confirm(client.writeContract({ ...contract, functionName: "place", args: [programId, input] }));
      return client.readContract({ ...contract, functionName: "lastOrderId" });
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
