// A viem account that signs at an external signer, and believes nothing that it gets back.
import { jobMarketAbi, queryMarketAbi } from "@quorate/abi";
import { FatalError, type Hex, markSignaturesPrivate, recoverSigner } from "@quorate/core/internal";
import {
  type Abi,
  bytesToHex,
  erc20Abi,
  getAddress,
  getTypesForEIP712Domain,
  hashMessage,
  hashTypedData,
  isAddressEqual,
  isHex,
  keccak256,
  type LocalAccount,
  numberToHex,
  parseSignature,
  parseTransaction,
  recoverTransactionAddress,
  serializeSignature,
  serializeTransaction,
  stringToHex,
  type TransactionSerializable,
  type TransactionSerialized,
  type TypedDataDefinition,
  toFunctionSelector,
  toFunctionSignature,
} from "viem";
import { toAccount } from "viem/accounts";
import type { SignerAccount } from "../account/external-accounts.ts";
import type { Caller } from "../chain/interactive-transport.ts";
import { signerMismatch, toSignerError } from "./errors.ts";
import { callSigner, isLocalEndpoint } from "./rpc.ts";

/**
 * Asks a signer for something that sends no transaction.
 *
 * @param what - What the user has to approve, if anything.
 */
export async function askSigner(
  endpoint: string,
  { output, signal }: Caller,
  what: string | undefined,
  method: string,
  ...params: readonly unknown[]
): Promise<unknown> {
  if (what !== undefined) output.progress(`waiting for you to approve ${what} in your signer`);
  try {
    return await callSigner(endpoint, method, params, signal);
  } catch (error) {
    signal.throwIfAborted();
    throw toSignerError(endpoint, error);
  }
}

/** Creates the account. Only Clef's can sign a transaction without sending it. */
export function createRemoteAccount(
  { type, address, endpoint, isTrusted }: SignerAccount,
  caller: Caller,
): LocalAccount {
  const isClef = type === "clef";

  /** Returns the usual encoding, with v as 27 or 28. Hardware wallets may use 0 or 1. */
  async function checkSignature(hash: Hex, answer: unknown): Promise<Hex> {
    if (typeof answer !== "string" || !/^0x[\da-f]{128}(00|01|1b|1c)$/i.test(answer))
      throw signerMismatch(endpoint, "returned something that isn't a signature");

    const { r, s, yParity } = parseSignature(answer as Hex);
    const signature = serializeSignature({ r, s, yParity });
    const signer = await recoverSigner(hash, signature);
    if (signer !== undefined && isAddressEqual(signer, address)) return signature;
    throw signerMismatch(endpoint, `signed another message, or with another account than ${address}`);
  }

  const account = toAccount({
    address,
    async signMessage({ message }) {
      const raw = typeof message === "string" ? stringToHex(message) : message.raw;
      const data = typeof raw === "string" ? raw : bytesToHex(raw);
      const answer = await (isClef
        ? askSigner(endpoint, caller, "a message", "account_signData", "text/plain", address, data)
        : askSigner(endpoint, caller, "a message", "personal_sign", data, address));
      return await checkSignature(hashMessage(message), answer);
    },
    async signTypedData(parameters) {
      const typedData = parameters as TypedDataDefinition;
      const json = encodeTypedData(typedData);
      const what = `the message "${typedData.primaryType}"`;
      const answer = await (isClef
        ? askSigner(endpoint, caller, what, "account_signTypedData", address, JSON.parse(json))
        : askSigner(endpoint, caller, what, "eth_signTypedData_v4", address, json));
      return await checkSignature(hashTypedData(typedData), answer);
    },
    async signTransaction(transaction) {
      if (!isClef) throw new FatalError("WALLET_REFUSED", "This wallet only signs transactions that it sends itself.");

      const { to, data = "0x", value = 0n, nonce, chainId, gas, gasPrice, maxFeePerGas } = transaction;
      const tip = maxFeePerGas === undefined ? undefined : (transaction.maxPriorityFeePerGas ?? 0n);
      const numbers = { value, nonce, chainId, gas, gasPrice, maxFeePerGas, maxPriorityFeePerGas: tip };
      const quantities = Object.entries(numbers).flatMap(([name, n]) =>
        n === undefined ? [] : [[name, numberToHex(n)]],
      );
      // Clef warns of addresses without a checksum.
      const request = { from: getAddress(address), to: to && getAddress(to), data, ...Object.fromEntries(quantities) };

      const method = to ? findMethod(data) : undefined;
      const params = method === undefined ? [request] : [request, method];
      const answer = await askSigner(endpoint, caller, "a transaction", "account_signTransaction", ...params);

      const raw: unknown = Object(answer).raw;
      const change = await findChange(transaction, address, raw);
      if (change !== undefined) throw signerMismatch(endpoint, change);
      return raw as Hex;
    },
  });
  return isTrusted === true || isLocalEndpoint(endpoint) ? markSignaturesPrivate(account) : account;
}

/** Signers need the domain's type, and numbers as strings. */
function encodeTypedData({ domain = {}, types, primaryType, message }: TypedDataDefinition): string {
  const all = { EIP712Domain: getTypesForEIP712Domain({ domain }), ...types };
  const chain = domain.chainId === undefined ? {} : { chainId: Number(domain.chainId) };
  return JSON.stringify({ types: all, primaryType, domain: { ...domain, ...chain }, message }, (_, value) =>
    typeof value === "bigint" ? value.toString() : value,
  );
}

/** The signature of the function that is called, with which Clef decodes the arguments for its prompt. */
function findMethod(data: Hex): string | undefined {
  const abi: Abi = [...jobMarketAbi, ...queryMarketAbi, ...erc20Abi];
  const item = abi.find((each) => each.type === "function" && data.startsWith(toFunctionSelector(each)));
  return item?.type === "function" ? toFunctionSignature(item) : undefined;
}

/** Says how a signed transaction differs from the requested one. Undefined if it's the same. */
async function findChange(asked: TransactionSerializable, from: Hex, raw: unknown): Promise<string | undefined> {
  try {
    if (!isHex(raw)) return "returned no transaction";
    const serializedTransaction = raw as TransactionSerialized;
    const { r: _r, s: _s, v: _v, yParity: _y, ...signed } = parseTransaction(serializedTransaction);
    if (signed.chainId !== asked.chainId) return `signed for chain ${signed.chainId}, not for ${asked.chainId}`;
    if (keccak256(serializeTransaction(signed as TransactionSerializable)) !== keccak256(serializeTransaction(asked)))
      return "changed the transaction";
    const signer = await recoverTransactionAddress({ serializedTransaction });
    return isAddressEqual(signer, from) ? undefined : `signed with ${signer}, not with ${from}`;
  } catch {
    return "returned a transaction that can't be read";
  }
}
