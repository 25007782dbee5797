import { secp256k1 } from "@noble/curves/secp256k1.js";
import { revertData } from "@quorate/chain";
import {
  type Address,
  type Client,
  encodeFunctionData,
  type Hex,
  hashMessage,
  hexToBytes,
  isAddressEqual,
  isErc6492Signature,
  parseErc6492Signature,
} from "viem";
import { publicKeyToAddress } from "viem/utils";
import { callContract } from "./read-contract.ts";

const accountAbi = [
  {
    type: "function",
    name: "isValidSignature",
    stateMutability: "view",
    inputs: [
      { name: "hash", type: "bytes32" },
      { name: "signature", type: "bytes" },
    ],
    outputs: [{ name: "", type: "bytes4" }],
  },
] as const;
/** What an account that is a contract answers for its own signature. */
const ERC1271_MAGIC_VALUE = "0x1626ba7e";

/**
 * Whether an account signed a message. One that is a contract can be asked on chain alone (ERC-1271).
 *
 * @param account Of the signer.
 * @param message Text (EIP-191).
 * @param signature From anybody.
 * @param client Reads the chain, if there is one.
 * @throws Errors of the client when the chain did not answer.
 */
export async function isSignedBy(
  account: Address,
  message: string,
  signature: Hex,
  client: Client | undefined,
): Promise<boolean> {
  const hash = hashMessage(message);
  const signer = recoverSigner(hash, signature);
  if (signer !== undefined && isAddressEqual(signer, account)) return true;
  if (client === undefined) return false;
  // Some wallets add how to make an account that is there already (ERC-6492).
  const own = isErc6492Signature(signature) ? parseErc6492Signature(signature).signature : signature;
  try {
    const question = encodeFunctionData({ abi: accountAbi, args: [hash, own] });
    return (await callContract(client, account, question)).startsWith(ERC1271_MAGIC_VALUE);
  } catch (error) {
    // A contract that refuses has answered.
    if (revertData(error) !== undefined) return false;
    throw error;
  }
}

/** Whose key made a signature of 65 bytes; undefined for any other bytes. */
function recoverSigner(hash: Hex, signature: Hex): Address | undefined {
  try {
    const bytes = hexToBytes(signature);
    const parity = (bytes[64] ?? 0) % 27;
    if (bytes.length !== 65 || parity > 1) return undefined;
    const point = secp256k1.Signature.fromBytes(bytes.slice(0, 64))
      .addRecoveryBit(parity)
      .recoverPublicKey(hexToBytes(hash));
    return publicKeyToAddress(`0x${point.toHex(false)}`);
  } catch {
    return undefined;
  }
}
