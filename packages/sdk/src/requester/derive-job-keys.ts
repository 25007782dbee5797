import {
  type EncryptionKeyPair,
  encryptionPublicKey,
  FatalError,
  type MarketDomain,
  recoverSigner,
} from "@quorate/core";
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
import type { MarketClient } from "../client.ts";
import { accountOf } from "../internal/send-call.ts";

/** Keys of one job. */
export type JobKeys = {
  /** 32 bytes; secret. */
  readonly packageKey: Uint8Array;
  readonly encryption: EncryptionKeyPair;
};

/** The secret of jobs that have none: keys that follow from it are known to everybody who reads the request. */
export const publicSecret: Uint8Array = hexToBytes(keccak256(stringToBytes("quorate/requester/public/v1")));

const secretTypes = {
  RequesterKeys: [
    { name: "purpose", type: "string" },
    { name: "market", type: "address" },
    { name: "chainId", type: "uint256" },
  ],
} as const;

/**
 * Derives the requester's secret from a signature of its wallet, so that keys of all its jobs can be found again with the
 * wallet alone. The wallet must sign deterministically (RFC 6979), which is checked by signing twice.
 *
 * Warning: any site that gets this signature reads all jobs of the requester in this market whose keys are derived, past and
 * future ones. The domain's name tells wallets what is signed.
 *
 * @param client Market client with a wallet.
 * @returns 32 secret bytes, the same from every wallet program that holds the key.
 * @throws FatalError `WALLET_NOT_DETERMINISTIC`: use random keys and back up the key store instead; `WALLET_MISSING`.
 */
export async function deriveRequesterSecret(client: MarketClient): Promise<Uint8Array> {
  const [secret] = await deriveRequesterSecrets(client);
  return secret;
}

/**
 * As {@link deriveRequesterSecret}, with the secrets that earlier versions derived where a wallet ends its signatures in another
 * way. Keys of old jobs may follow from them: give all of them to `createRequester`.
 *
 * @param client Market client with a wallet.
 * @returns The secret of new jobs, then those of old ones.
 * @throws What `deriveRequesterSecret` throws.
 */
export async function deriveRequesterSecrets(client: MarketClient): Promise<readonly [Uint8Array, ...Uint8Array[]]> {
  const account = accountOf(client);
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
    return spellingsOf(
      await wallet.signTypedData({ account, ...typedData }),
      hashTypedData(typedData),
      account.address,
    );
  };
  const [first, ...others] = await sign();
  if ((await sign())[0] !== first) {
    throw new FatalError(
      "WALLET_NOT_DETERMINISTIC",
      "The wallet signs the same message differently each time, so you couldn't recover keys made from it. Use random keys and keep a backup of the key store.",
    );
  }
  const secretOf = (signature: Hex): Uint8Array => hexToBytes(keccak256(signature));
  return [secretOf(first), ...others.map(secretOf)];
}

/**
 * All that wallets write for one signature. They end it with 27 or 28, 0 or 1, or put that bit into `s` (EIP-2098).
 *
 * @param signature As the wallet gave it.
 * @param hash What was signed.
 * @param signer Account of the wallet.
 * @returns The usual spelling first, 65 bytes with 27 or 28. A signature of a contract account stands as it is.
 */
async function spellingsOf(signature: Hex, hash: Hex, signer: Address): Promise<readonly [Hex, ...Hex[]]> {
  const given = signature.toLowerCase() as Hex;
  const size = (given.length - 2) / 2;
  if (size !== 64 && size !== 65) return [given];
  const r = slice(given, 0, 32);
  const sBytes = hexToBytes(slice(given, 32, 64));
  if (size === 64) sBytes[0] = (sBytes[0] ?? 0) & 0x7f;
  const s = bytesToHex(sBytes);
  for (const yParity of [0, 1]) {
    // Which of the two it is, the signer's address tells, whatever the last byte says.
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
 * Derives the keys of one job: HKDF-SHA256 of the secret, salted with market and nonce.
 *
 * @param secret From `deriveRequesterSecret`.
 * @param nonce The request's nonce, 32 random bytes: a package key must never encrypt twice, on whatever machine.
 * @param domain Market.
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
