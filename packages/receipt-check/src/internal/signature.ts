import { secp256k1 } from "@noble/curves/secp256k1.js";
import { revertData } from "@quorate/chain/internal";
import {
  type Address,
  type Client,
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
/** What a smart account returns for a valid signature. */
const ERC1271_MAGIC_VALUE = "0x1626ba7e";

/**
 * Checks whether an account signed an EIP-191 message. A smart account (ERC-1271) needs a chain client.
 *
 * @throws The client's error if the chain doesn't respond.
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
  // Some wallets add deployment data even if the account already exists (ERC-6492).
  const own = isErc6492Signature(signature) ? parseErc6492Signature(signature).signature : signature;
  try {
    const result = await callContract(client, account, accountAbi[0], [hash, own]);
    return result.startsWith(ERC1271_MAGIC_VALUE);
  } catch (error) {
    // A revert is a response.
    if (revertData(error) !== undefined) return false;
    throw error;
  }
}

/** Recovers the signer of a 65-byte signature. Undefined for anything else. */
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
