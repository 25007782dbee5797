import { createECDH } from "node:crypto";
import {
  bytesToHex,
  type Hex,
  hashMessage,
  hashTypedData,
  hexToBytes,
  keccak256,
  type PrivateKeyAccount,
  parseSignature,
  serializeTransaction,
} from "viem";
import { privateKeyToAccount, publicKeyToAddress } from "viem/accounts";

let loaded: Promise<typeof import("tiny-secp256k1") | undefined> | undefined;

/** Returns undefined for an invalid key, or if the platform lacks the curve. */
function derivePublicKey(privateKey: Hex): Hex | undefined {
  if (!/^0x[0-9a-f]{64}$/i.test(privateKey)) return undefined;
  try {
    const curve = createECDH("secp256k1");
    curve.setPrivateKey(hexToBytes(privateKey));
    return bytesToHex(curve.getPublicKey());
  } catch {
    return undefined;
  }
}

/**
 * An account that signs like viem's, but with libsecp256k1, which is constant-time and avoids viem's 100 ms of
 * precomputation. It falls back to viem for rare operations, and entirely if a bundle omits the library's file.
 */
export function fastAccount(privateKey: Hex): PrivateKeyAccount {
  const publicKey = derivePublicKey(privateKey);
  if (publicKey === undefined) return privateKeyToAccount(privateKey);

  const viem = (): PrivateKeyAccount => privateKeyToAccount(privateKey);
  const sign = async ({ hash }: { readonly hash: Hex }): Promise<Hex> => {
    loaded ??= import("tiny-secp256k1").catch(() => undefined);
    const library = await loaded;
    if (library === undefined || hash.length !== 66) return viem().sign({ hash });

    const { signature, recoveryId } = library.signRecoverable(hexToBytes(hash), hexToBytes(privateKey));
    return bytesToHex(Uint8Array.of(...signature, recoveryId === 0 ? 27 : 28));
  };

  return {
    type: "local",
    source: "privateKey",
    address: publicKeyToAddress(publicKey),
    publicKey,
    sign,
    signMessage: async ({ message }) => sign({ hash: hashMessage(message) }),
    signTypedData: async (typedData) => sign({ hash: hashTypedData(typedData) }),
    signAuthorization: (authorization) => viem().signAuthorization(authorization),
    async signTransaction(transaction, options) {
      if (options?.serializer !== undefined || transaction.type === "eip4844")
        return viem().signTransaction(transaction, options);

      const signature = await sign({ hash: keccak256(serializeTransaction(transaction)) });
      return serializeTransaction(transaction, parseSignature(signature));
    },
  };
}
