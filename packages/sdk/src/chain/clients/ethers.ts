import { FatalError, hasPrivateSignatures, isLoopbackUrl, markSignaturesPrivate } from "@quorate/core/internal";
import {
  type Address,
  createWalletClient,
  custom,
  getAddress,
  type Hex,
  type LocalAccount,
  numberToHex,
  toBytes,
  type WalletClient,
} from "viem";
import { toAccount } from "viem/accounts";

type TypedFields = Record<string, { name: string; type: string }[]>;

/** The part of an ethers v6 `Signer` that the SDK uses. The SDK doesn't import ethers. */
export type EthersSigner = {
  readonly provider: {
    getNetwork(): Promise<{ readonly chainId: bigint }>;
    send?(method: string, params: unknown[]): Promise<unknown>;
  } | null;
  getAddress(): Promise<string>;
  signMessage(message: string | Uint8Array): Promise<string>;
  signTransaction(transaction: object): Promise<string>;
  signTypedData(domain: object, types: TypedFields, value: Record<string, unknown>): Promise<string>;
};

/**
 * Adapts an ethers v6 signer for the `wallet` of a market client. A signer with its own key, such as a `Wallet`, only
 * signs, and the SDK sends. A `JsonRpcSigner`, such as a browser wallet, sends through its provider.
 *
 * @throws FatalError `WALLET_MISSING` for anything else, including a signer of ethers v5.
 */
export async function fromEthersSigner(signer: EthersSigner): Promise<WalletClient> {
  if (typeof signer.signTypedData !== "function")
    throw new FatalError("WALLET_MISSING", "This isn't a signer of ethers v6. If it's from v5, upgrade ethers.");

  const address = getAddress(await signer.getAddress());
  const request = ({ method, params = [] }: { method: string; params?: unknown[] }): Promise<unknown> =>
    send(signer, method, params);
  const wallet = createWalletClient({
    account: (await isRemote(signer, address)) ? address : toLocalAccount(signer, address),
    transport: custom({ request }, { retryCount: 0 }),
  });
  return isPrivate(signer) ? markSignaturesPrivate(wallet) : wallet;
}

/** Applies the rule of `hasPrivateSignatures` to the signers of ethers. */
function isPrivate(signer: EthersSigner): boolean {
  const inner = unwrap(signer);
  if (hasPrivateSignatures(signer) || hasPrivateSignatures(inner) || "signingKey" in inner) return true;

  const provider = inner.provider as { _getConnection?(): { readonly url: string } } | null;
  return "sendUncheckedTransaction" in inner && isLoopbackUrl(provider?._getConnection?.().url ?? "");
}

/** The signer inside a `NonceManager`, or else the signer itself. */
function unwrap(signer: EthersSigner): EthersSigner {
  const isNonceManager = "increment" in signer && "signer" in signer;
  return isNonceManager ? unwrap(signer.signer as EthersSigner) : signer;
}

async function send({ provider }: EthersSigner, method: string, params: unknown[]): Promise<unknown> {
  if (provider?.send === undefined) {
    if (provider && method === "eth_chainId") return numberToHex((await provider.getNetwork()).chainId);
    throw new Error("The signer has no JSON-RPC provider.");
  }
  try {
    return await provider.send(method, params);
  } catch (error) {
    // ethers wraps the JSON-RPC error, whose code tells a declined prompt from a lost reply.
    const wrapped = error as { readonly info?: { readonly error?: unknown }; readonly error?: unknown };
    throw wrapped.info?.error ?? wrapped.error ?? error;
  }
}

/** Whether the signer's provider holds the key. */
async function isRemote(signer: EthersSigner, address: Address): Promise<boolean> {
  if ("signingKey" in signer) return false;
  if ("sendUncheckedTransaction" in signer) return true;
  const accounts = await send(signer, "eth_accounts", []).catch(() => []);
  return Array.isArray(accounts) && accounts.some((account) => String(account).toLowerCase() === address.toLowerCase());
}

const TRANSACTION_TYPES: Readonly<Record<string, number>> = { legacy: 0, eip2930: 1, eip1559: 2 };

function toLocalAccount(signer: EthersSigner, address: Address): LocalAccount {
  const account = toAccount({
    address,
    async signMessage({ message }) {
      if (typeof message === "string") return (await signer.signMessage(message)) as Hex;
      const bytes = typeof message.raw === "string" ? toBytes(message.raw) : message.raw;
      return (await signer.signMessage(bytes)) as Hex;
    },
    async signTransaction({
      type = "",
      chainId,
      nonce,
      to,
      data,
      value,
      gas,
      gasPrice,
      maxFeePerGas,
      maxPriorityFeePerGas,
    }) {
      const fees = { gasLimit: gas, gasPrice, maxFeePerGas, maxPriorityFeePerGas };
      return (await signer.signTransaction({
        type: TRANSACTION_TYPES[type],
        chainId,
        nonce,
        to,
        data,
        value,
        ...fees,
      })) as Hex;
    },
    async signTypedData(typedData) {
      const { domain = {}, types, primaryType, message } = typedData as unknown as TypedData;
      return (await signer.signTypedData(domain, getUsedTypes(types, primaryType), message)) as Hex;
    },
  });
  return "signingKey" in unwrap(signer) ? { ...account, source: "privateKey" } : account;
}

type TypedData = { domain?: object; types: TypedFields; primaryType: string; message: Record<string, unknown> };

/** ethers infers the primary type, and refuses types that it doesn't use. */
function getUsedTypes(types: TypedFields, primaryType: string): TypedFields {
  const used = new Set([primaryType]);
  for (const name of used) for (const { type } of types[name] ?? []) used.add(type.replace(/\[.*/, ""));
  return Object.fromEntries(Object.entries(types).filter(([name]) => used.has(name)));
}
