import { type Address, bytesToHex, type Hex, hexToBytes, recoverAddress } from "viem";
import { publicKeyToAddress } from "viem/utils";

type Recover = typeof import("tiny-secp256k1").recover;

let loaded: Promise<Recover | undefined> | undefined;

/**
 * libsecp256k1 as WebAssembly. Agents and relays check a signature for every message, and this takes a tenth of the
 * time. Browsers don't load it (package.json tells their bundlers), and a bundle for Node may have left its file
 * behind.
 */
function fastRecover(): Promise<Recover | undefined> {
  if (globalThis.process?.versions?.node === undefined) return Promise.resolve(undefined);
  loaded ??= import("tiny-secp256k1").then(
    ({ recover }) => recover,
    () => undefined,
  );
  return loaded;
}

/** `r ‖ s ‖ v`, with a `v` of 0, 1, 27 or 28. */
const SIGNATURE = /^0x[0-9a-f]{128}(0[01]|1[bc])$/i;

/** Recovers the account that signed a 32-byte digest. Undefined unless the signature is valid 65-byte ECDSA. */
export async function recoverSigner(digest: Hex, signature: Hex): Promise<Address | undefined> {
  if (!SIGNATURE.test(signature)) return undefined;
  const recover = await fastRecover();
  try {
    if (recover === undefined) return await recoverAddress({ hash: digest, signature });
    const bytes = hexToBytes(signature);
    const parity = bytes[64] === 1 || bytes[64] === 28 ? 1 : 0;
    const key = recover(hexToBytes(digest), bytes.subarray(0, 64), parity, false);
    return key === null ? undefined : publicKeyToAddress(bytesToHex(key));
  } catch {
    // Both throw for an invalid r or s.
    return undefined;
  }
}
