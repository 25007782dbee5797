import {
  type EncryptionKeyPair,
  encryptionPublicKey,
  FatalError,
  type MarketDomain,
  type Request,
  recoverSigner,
  rejectExposedSignatures,
} from "@quorate/core/internal";
import {
  type Address,
  bytesToHex,
  concatBytes,
  concatHex,
  type Hex,
  hashTypedData,
  hexToBytes,
  isAddressEqual,
  keccak256,
  numberToBytes,
  numberToHex,
  serializeCompactSignature,
  slice,
  stringToBytes,
} from "viem";
import type { MarketClient } from "../../../chain/clients/market-client.ts";
import { requireAccount } from "../../../chain/sending/send-call.ts";

/** Keys of one job. */
export type JobKeys = {
  /** 32 bytes. Keep it secret. */
  readonly packageKey: Uint8Array;
  readonly encryption: EncryptionKeyPair;
};

/** The well-known secret for public jobs. Anyone who reads the request can derive their keys. */
export const publicSecret: Uint8Array = hexToBytes(keccak256(stringToBytes("quorate/requester/public/v1")));

const secretTypes = {
  RequesterKeys: [
    { name: "purpose", type: "string" },
    { name: "market", type: "address" },
    { name: "chainId", type: "uint256" },
  ],
} as const;

/**
 * Derives the requester's secrets from a wallet signature, so that the wallet alone can recover the keys of all its
 * jobs. The wallet must sign deterministically (RFC 6979), which is checked by signing twice.
 *
 * Warning: any site that gets this signature can read all of the requester's past and future jobs with derived keys in
 * this market. The EIP-712 domain name shows users what they're signing.
 *
 * @returns The secret for new jobs, which is the same in any wallet app with this key. Then those from other encodings
 *   of the signature, on which stored jobs may depend, so pass all of them to `createRequester`.
 * @throws FatalError `SIGNATURE_NOT_PRIVATE` or `WALLET_NOT_DETERMINISTIC` (use random keys and back up the key store
 *   instead), `WALLET_MISSING`.
 */
export async function deriveRequesterSecrets(client: MarketClient): Promise<readonly [Uint8Array, ...Uint8Array[]]> {
  const account = requireAccount(client);
  rejectExposedSignatures(
    client.wallet,
    "Use random keys with a backup, or markSignaturesPrivate(wallet) if they stay on this device.",
  );

  const typedData = {
    domain: { name: "Quorate requester keys", version: "1" },
    types: secretTypes,
    primaryType: "RequesterKeys",
    message: {
      purpose: "Unlocks the keys of your own jobs. Sign only in software you trust.",
      market: client.market,
      chainId: BigInt(client.chainId),
    },
  } as const;
  const sign = async (): Promise<readonly [Hex, ...Hex[]]> => {
    const wallet = client.wallet;
    if (wallet === undefined) throw new TypeError("unreachable: the account came from the wallet");
    const signature = await wallet.signTypedData({ account, ...typedData });
    return listSignatureEncodings(signature, hashTypedData(typedData), account.address);
  };

  const [first, ...others] = await sign();
  // A Safe that signs on chain returns no bytes, and everyone knows their hash.
  if (first === "0x" || (await sign())[0] !== first) {
    throw new FatalError(
      "WALLET_NOT_DETERMINISTIC",
      (first === "0x"
        ? "The wallet returned an empty signature, so keys made from it wouldn't be secret. "
        : "The wallet signs the same message differently each time, so you couldn't recover keys made from it. ") +
        "Use random keys and keep a backup of the key store.",
    );
  }

  const deriveSecret = (signature: Hex): Uint8Array => hexToBytes(keccak256(signature));
  return [deriveSecret(first), ...others.map(deriveSecret)];
}

/**
 * Lists the ways that wallets encode one signature: with v as 27 or 28, as 0 or 1, or packed into `s` (EIP-2098).
 *
 * @returns The standard encoding first, which is 65 bytes ending in 27 or 28. A contract account's signature is
 *   returned unchanged.
 */
async function listSignatureEncodings(signature: Hex, hash: Hex, signer: Address): Promise<readonly [Hex, ...Hex[]]> {
  const given = signature.toLowerCase() as Hex;
  const size = (given.length - 2) / 2;
  if (size !== 64 && size !== 65) return [given];

  const r = slice(given, 0, 32);
  const sBytes = hexToBytes(slice(given, 32, 64));
  if (size === 64) sBytes[0] = (sBytes[0] ?? 0) & 0x7f;
  const s = bytesToHex(sBytes);

  for (const yParity of [0, 1]) {
    // The signer's address determines the parity, whatever the last byte says.
    const usual = concatHex([r, s, numberToHex(27 + yParity)]);
    const found = await recoverSigner(hash, usual);
    if (found === undefined || !isAddressEqual(found, signer)) continue;

    const compact = serializeCompactSignature({ r, yParityAndS: yParity === 0 ? s : withTopBit(sBytes) });
    return [...new Set([usual, given, concatHex([r, s, numberToHex(yParity, { size: 1 })]), compact])] as [Hex];
  }
  return [given];
}

function withTopBit(bytes: Uint8Array): Hex {
  return bytesToHex(Uint8Array.from(bytes, (byte, index) => (index === 0 ? byte | 0x80 : byte)));
}

/**
 * Derives one job's keys from the secret with HKDF-SHA256, salted with the market and nonce.
 *
 * @param secret From `deriveRequesterSecrets`.
 * @param nonce The request's nonce. It must be 32 random bytes, because a package key must never be reused, even on
 *   another machine.
 */
export async function deriveJobKeys(secret: Uint8Array, nonce: bigint, domain: MarketDomain): Promise<JobKeys> {
  const salt = concatBytes([
    numberToBytes(nonce, { size: 32 }),
    numberToBytes(domain.chainId, { size: 32 }),
    hexToBytes(domain.market),
  ]);
  const packageKey = await hkdf(secret, salt, "quorate/requester/package-key/v1");
  const privateKey = bytesToHex(await hkdf(secret, salt, "quorate/requester/encryption-key/v1"));
  return { packageKey, encryption: { privateKey, publicKey: encryptionPublicKey(privateKey) } };
}

async function hkdf(secret: Uint8Array, salt: Uint8Array, info: string): Promise<Uint8Array> {
  const key = await crypto.subtle.importKey("raw", new Uint8Array(secret), "HKDF", false, ["deriveBits"]);
  const bits = await crypto.subtle.deriveBits(
    { name: "HKDF", hash: "SHA-256", salt: new Uint8Array(salt), info: new Uint8Array(stringToBytes(info)) },
    key,
    256,
  );
  return new Uint8Array(bits);
}

/** Whether anyone can derive a job's keys. */
export async function isPublicJob(
  { nonce, encryptionKey }: Request,
  { chainId, market }: MarketDomain,
): Promise<boolean> {
  const { encryption } = await deriveJobKeys(publicSecret, nonce, { chainId, market });
  return encryption.publicKey === encryptionKey.toLowerCase();
}
