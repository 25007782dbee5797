// The real Safe and EntryPoint contracts, each behind a minimal EIP-5792 wallet.
import assert from "node:assert/strict";
import { createRequire } from "node:module";
import {
  type Abi,
  type Address,
  concat,
  createWalletClient,
  custom,
  encodeFunctionData,
  encodePacked,
  type Hex,
  hashTypedData,
  http,
  parseEther,
  serializeErc6492Signature,
  size,
  toHex,
  type WalletClient,
  zeroAddress,
} from "viem";
import { generatePrivateKey, privateKeyToAccount } from "viem/accounts";
import type { Chain } from "./fixture.ts";

type Call = { readonly to: Address; readonly data?: Hex; readonly value?: Hex };
type Contract = { readonly abi: Abi; readonly address: Address };

/** A batch that a wallet was asked to send. It's pending until it has an outcome. */
export type Proposal = { readonly calls: readonly Call[]; outcome?: Hex | "rejected" };

/** A smart account with tokens and gas money. */
export type SmartWallet = {
  readonly address: Address;
  readonly wallet: WalletClient;
  /** By the wallet's own IDs. */
  readonly proposals: Map<string, Proposal>;
  /** While false, proposals wait for {@link SmartWallet.executePending}. */
  executesAtOnce: boolean;
  executePending(): Promise<void>;
};

const load: (path: string) => { abi: Abi; bytecode: Hex } = createRequire(import.meta.url);
const SAFE = "@safe-global/safe-smart-account/build/artifacts/contracts";
const ERC_4337 = "@account-abstraction/contracts/artifacts";
const DELEGATE_CALL = 1;

/**
 * Creates a Safe that needs both of its owners, and signs messages on chain. With `isNew`, only its first transaction
 * deploys it, and it signs by ERC-6492.
 */
export async function createSafe(chain: Chain, { isNew = false } = {}): Promise<SmartWallet> {
  const { deploy, read, write } = connectExecutor(chain);
  const singleton = await deploy(`${SAFE}/SafeL2.sol/SafeL2.json`);
  const factory = await deploy(`${SAFE}/proxies/SafeProxyFactory.sol/SafeProxyFactory.json`);
  const multiSend = await deploy(`${SAFE}/libraries/MultiSendCallOnly.sol/MultiSendCallOnly.json`);
  const handler = await deploy(`${SAFE}/handler/CompatibilityFallbackHandler.sol/CompatibilityFallbackHandler.json`);

  // A Safe takes signatures in the order of their addresses.
  const owners = [chain.account(6), chain.account(7)].sort((a, b) => Number(BigInt(a.address) - BigInt(b.address)));
  const settings = [
    owners.map(({ address }) => address),
    2,
    zeroAddress,
    "0x",
    handler.address,
    zeroAddress,
    0,
    zeroAddress,
  ];
  const creation = [singleton.address, encode(singleton, "setup", settings), 0];
  const safe = { abi: singleton.abi, address: await read(factory, "createProxyWithNonce", creation) };
  const create = async (): Promise<unknown> =>
    (await chain.public.getCode(safe)) ?? (await write(factory, "createProxyWithNonce", creation));
  if (!isNew) await create();

  const signAll = async (hash: Hex): Promise<Hex> =>
    concat(await Promise.all(owners.map((owner) => owner.sign({ hash }))));

  const delegate = async (library: Contract, functionName: string, argument: Hex): Promise<Hex> => {
    await create();
    const data = encode(library, functionName, [argument]);
    const transaction = [library.address, 0, data, DELEGATE_CALL, 0, 0, 0, zeroAddress, zeroAddress];
    const hash = await read(safe, "getTransactionHash", [...transaction, await read(safe, "nonce", [])]);
    return await write(safe, "execTransaction", [...transaction, await signAll(hash)]);
  };

  const sign = async (message: Hex): Promise<Hex> => {
    if (!isNew) {
      await delegate(await deploy(`${SAFE}/libraries/SignMessageLib.sol/SignMessageLib.json`), "signMessage", message);
      return "0x";
    }

    const domain = { chainId: chain.domain.chainId, verifyingContract: safe.address };
    const types = { SafeMessage: [{ name: "message", type: "bytes" }] };
    const signature = await signAll(hashTypedData({ domain, types, primaryType: "SafeMessage", message: { message } }));
    const data = encode(factory, "createProxyWithNonce", creation);
    return serializeErc6492Signature({ address: factory.address, data, signature });
  };

  const execute = (calls: readonly Call[]): Promise<Hex> => {
    const packed = calls.map(({ to, data = "0x", value = "0x0" }) =>
      encodePacked(
        ["uint8", "address", "uint256", "uint256", "bytes"],
        [0, to, BigInt(value), BigInt(size(data)), data],
      ),
    );
    return delegate(multiSend, "multiSend", concat(packed));
  };

  return await createWallet(chain, safe.address, { atomicBatch: { supported: true } }, execute, sign);
}

/** Creates an ERC-4337 account, which its first operation deploys. */
export async function createSimpleAccount(chain: Chain): Promise<SmartWallet> {
  const { deploy, read, write } = connectExecutor(chain);
  const entryPoint = await deploy(`${ERC_4337}/EntryPoint.json`);
  const factory = await deploy(`${ERC_4337}/SimpleAccountFactory.json`, entryPoint.address);

  const owner = privateKeyToAccount(generatePrivateKey());
  const address = await read(factory, "getAddress", [owner.address, 0]);
  const initCode = concat([factory.address, encode(factory, "createAccount", [owner.address, 0])]);

  return await createWallet(chain, address, { atomic: { status: "supported" } }, async (calls) => {
    const batch = calls.map(({ to, data = "0x", value = "0x0" }) => ({ target: to, value: BigInt(value), data }));
    const operation = {
      sender: address,
      nonce: await read(entryPoint, "getNonce", [address, 0]),
      initCode: (await chain.public.getCode({ address })) === undefined ? initCode : "0x",
      callData: encode(load(`${ERC_4337}/SimpleAccount.json`), "executeBatch", [batch]),
      accountGasLimits: encodePacked(["uint128", "uint128"], [2_000_000n, 5_000_000n]),
      preVerificationGas: 100_000n,
      gasFees: encodePacked(["uint128", "uint128"], [1_000_000_000n, 5_000_000_000n]),
      paymasterAndData: "0x",
      signature: "0x",
    };

    const signature = await owner.sign({ hash: await read(entryPoint, "getUserOpHash", [operation]) });
    return await write(entryPoint, "handleOps", [[{ ...operation, signature }], owner.address]);
  });
}

async function createWallet(
  chain: Chain,
  address: Address,
  capabilities: object,
  execute: (calls: readonly Call[]) => Promise<Hex>,
  sign?: (digest: Hex) => Promise<Hex>,
): Promise<SmartWallet> {
  await chain.mint(address, 1_000_000_000n);
  await chain.test.setBalance({ address, value: parseEther("10") });
  const proposals = new Map<string, Proposal>();

  const propose = async ({ calls }: Proposal): Promise<object> => {
    const id = crypto.randomUUID();
    proposals.set(id, { calls });
    if (smart.executesAtOnce) await smart.executePending();
    return { id };
  };
  const getStatus = async (id: string): Promise<object> => {
    if (!proposals.has(id)) throw Object.assign(new Error("unknown batch"), { code: 5730 });
    const outcome = proposals.get(id)?.outcome;
    if (outcome === undefined) return { id, status: 100 };
    if (outcome === "rejected") return { id, status: 400 };
    const receipt = await chain.public.request({ method: "eth_getTransactionReceipt", params: [outcome] });
    return { id, status: 200, receipts: [receipt] };
  };
  const request = async ({ method, params }: { method: string; params: [never, string] }): Promise<unknown> => {
    if (method === "wallet_getCapabilities") return { [toHex(chain.domain.chainId)]: capabilities };
    if (method === "eth_signTypedData_v4" && sign) return await sign(hashTypedData(JSON.parse(params[1])));
    if (method === "wallet_sendCalls") return await propose(params[0]);
    if (method === "wallet_getCallsStatus") return await getStatus(params[0]);
    return await chain.public.request({ method, params } as never);
  };

  const smart: SmartWallet = {
    address,
    wallet: createWalletClient({ account: address, transport: custom({ request }, { retryCount: 0 }) }),
    proposals,
    executesAtOnce: true,
    async executePending() {
      for (const proposal of proposals.values()) proposal.outcome ??= await execute(proposal.calls);
    },
  };
  return smart;
}

function encode({ abi }: Pick<Contract, "abi">, functionName: string, args: readonly unknown[]): Hex {
  return encodeFunctionData({ abi, functionName, args });
}

/** The account that deploys, and that plays the bundler or the Safe's executor. */
function connectExecutor(chain: Chain) {
  const wallet = createWalletClient({ account: chain.account(8), transport: http(chain.rpcUrl) });
  const confirm = async (hash: Hex) => {
    const receipt = await chain.public.waitForTransactionReceipt({ hash });
    assert.equal(receipt.status, "success");
    return receipt;
  };
  return {
    async deploy(path: string, ...args: readonly unknown[]): Promise<Contract> {
      const { abi, bytecode } = load(path);
      const { contractAddress } = await confirm(await wallet.deployContract({ abi, bytecode, args, chain: null }));
      return { abi, address: contractAddress as Address };
    },
    async read(contract: Contract, functionName: string, args: readonly unknown[]): Promise<Hex> {
      return (await chain.public.readContract({ ...contract, functionName, args })) as Hex;
    },
    async write(contract: Contract, functionName: string, args: readonly unknown[]): Promise<Hex> {
      const hash = await wallet.writeContract({ ...contract, functionName, args, gas: 9_000_000n, chain: null });
      return (await confirm(hash)).transactionHash;
    },
  };
}
