// Safe's own contracts on a local chain, and the Transaction Builder's way of reading a batch file.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import type { SafeBatch, SafeBatchTransaction } from "@quorate/sdk/internal/actions";
import {
  type Abi,
  type Address,
  concat,
  createTestClient,
  encodeFunctionData,
  encodePacked,
  getAddress,
  type Hex,
  http,
  parseEther,
  publicActions,
  size,
  walletActions,
  zeroAddress,
} from "viem";
import { generatePrivateKey, privateKeyToAccount } from "viem/accounts";

const OWNERS = 5;
const THRESHOLD = 3;
const DELEGATE_CALL = 1;

/** Executes a signed batch, and returns the names of its methods. Rejects if it reverts, or its nonce isn't the next. */
type Execute = () => Promise<readonly string[]>;

export type TestSafe = {
  readonly address: Address;
  /** The nonce of the Safe's next transaction. */
  nonce(): Promise<bigint>;
  /** Has three owners sign a batch file as one transaction, by default at the current nonce. */
  sign(file: string, nonce?: bigint): Promise<Execute>;
  /** Signs a batch file, and executes it at once. */
  execute(file: string): Promise<readonly string[]>;
};

/** Deploys a Safe that needs three of its five owners, and gives it 100 of the chain's coins. */
export async function createSafe(rpcUrl: string): Promise<TestSafe> {
  const account = privateKeyToAccount(generatePrivateKey());
  const node = createTestClient({ mode: "hardhat", account, transport: http(rpcUrl), pollingInterval: 100 })
    .extend(publicActions)
    .extend(walletActions);
  await node.setBalance({ address: account.address, value: parseEther("100") });

  const confirm = async (hash: Hex) => {
    const receipt = await node.waitForTransactionReceipt({ hash });
    assert.equal(receipt.status, "success", "The Safe's transaction reverted.");
    return receipt;
  };
  const deploy = async (path: string, ...args: readonly unknown[]) => {
    const { abi, bytecode } = loadArtifact(path);
    const { contractAddress } = await confirm(await node.deployContract({ abi, bytecode, args, chain: null }));
    assert.ok(contractAddress);
    return { abi, address: getAddress(contractAddress) };
  };
  const singleton = await deploy("SafeL2.sol/SafeL2");
  const handler = await deploy("handler/CompatibilityFallbackHandler.sol/CompatibilityFallbackHandler");
  const multiSend = await deploy("libraries/MultiSendCallOnly.sol/MultiSendCallOnly");
  const { address } = await deploy("proxies/SafeProxy.sol/SafeProxy", singleton.address);

  const safe = { abi: singleton.abi, address };
  const write = async (functionName: string, args: readonly unknown[]) =>
    await confirm(await node.writeContract({ ...safe, functionName, args, chain: null }));
  const nonce = async () => (await node.readContract({ ...safe, functionName: "nonce" })) as bigint;

  // A Safe takes signatures in the order of their addresses.
  const owners = Array.from({ length: OWNERS }, () => privateKeyToAccount(generatePrivateKey()));
  owners.sort((a, b) => Number(BigInt(a.address) - BigInt(b.address)));
  const addresses = owners.map((owner) => owner.address);
  await write("setup", [addresses, THRESHOLD, zeroAddress, "0x", handler.address, zeroAddress, 0, zeroAddress]);
  await node.setBalance({ address, value: parseEther("100") });

  async function sign(file: string, at?: bigint): Promise<Execute> {
    const { chainId, meta, transactions } = JSON.parse(readFileSync(file, "utf8")) as SafeBatch;
    assert.deepEqual([chainId, meta.createdFromSafeAddress], [String(await node.getChainId()), address]);

    const data = encodeFunctionData({ abi: multiSend.abi, args: [concat(transactions.map(pack))] });
    // Without a gas limit or refund of its own, a Safe transaction reverts when its call does.
    const transaction = [multiSend.address, 0, data, DELEGATE_CALL, 0, 0, 0, zeroAddress, zeroAddress];
    const args = [...transaction, at ?? (await nonce())];
    const hash = (await node.readContract({ ...safe, functionName: "getTransactionHash", args })) as Hex;
    const signatures = await Promise.all(owners.slice(0, THRESHOLD).map((owner) => owner.sign({ hash })));

    return async () => {
      await write("execTransaction", [...transaction, concat(signatures)]);
      return transactions.map((each) => each.contractMethod?.name ?? (each.data === null ? "transfer" : "bytes"));
    };
  }
  return { address, nonce, sign, execute: async (file) => await (await sign(file))() };
}

function loadArtifact(path: string): { readonly abi: Abi; readonly bytecode: Hex } {
  return createRequire(import.meta.url)(`@safe-global/safe-smart-account/build/artifacts/contracts/${path}.json`);
}

/** One call, as `multiSend` takes it. */
function pack(transaction: SafeBatchTransaction): Hex {
  const { to, value } = transaction;
  const data = encodeCall(transaction);
  return encodePacked(
    ["uint8", "address", "uint256", "uint256", "bytes"],
    [0, to, BigInt(value), BigInt(size(data)), data],
  );
}

/** A call's data, as the Transaction Builder encodes it. */
export function encodeCall({ data, contractMethod: method, contractInputsValues: values }: SafeBatchTransaction): Hex {
  if (data !== null || method === null) return data ?? "0x";
  const args = method.inputs.map(({ name, type }) =>
    type === "tuple" ? JSON.parse(String(values?.[name])) : values?.[name],
  );
  return encodeFunctionData({ abi: [{ ...method, type: "function" }], args });
}
