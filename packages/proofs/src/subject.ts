import { babyjubjub } from "@noble/curves/misc.js";
import { blake512 } from "@noble/hashes/blake1.js";
import { hkdf } from "@noble/hashes/hkdf.js";
import { sha256 } from "@noble/hashes/sha2.js";
import {
  concatBytes,
  FatalError,
  key32,
  rejectExposedSignatures,
  subjectKeyDomain,
  subjectKeyTypes,
  utf8,
} from "@quorate/core/internal";
import { FIELD_MODULUS, hash } from "@quorate/receipt-check/internal/questions";
import { type Address, getAddress, type Hex, hexToBytes } from "viem";

/** A point of Baby Jubjub. */
export type PublicKey = readonly [Ax: bigint, Ay: bigint];

/** EdDSA-Poseidon, as circomlib verifies it. */
export type SubjectSignature = {
  readonly R8x: bigint;
  readonly R8y: bigint;
  /** Below the order of the subgroup. */
  readonly S: bigint;
};

/** A subject's keys for one provider. */
export type Subject = {
  readonly provider: Address;
  readonly publicKey: PublicKey;
  /** The 250-bit nullifier key. Anyone who has it, including the data provider, can link uses to the subject. */
  readonly nk: bigint;
  /** Signs a field element. Only sign values that you computed yourself. */
  sign(message: bigint): SubjectSignature;
};

/** A signer of typed data, such as a viem account or a wallet client with an account. */
export type TypedDataSigner = {
  signTypedData(parameters: {
    readonly domain: typeof subjectKeyDomain;
    readonly types: typeof subjectKeyTypes;
    readonly primaryType: "SubjectKey";
    readonly message: { readonly purpose: string; readonly provider: Address };
  }): Promise<Hex>;
};

/** What a wallet shows as the purpose of the key. */
const SUBJECT_KEY_PURPOSE = "Make my key for questions about me at this provider. Sign only in Quorate.";

const { Point } = babyjubjub;
const { ORDER: subgroupOrder } = Point.Fn;

/** Generates a random 32-byte subject secret, for a key file. */
export function generateSubjectSecret(): Uint8Array {
  return crypto.getRandomValues(new Uint8Array(32));
}

/**
 * Derives a 32-byte subject secret from a wallet, as HKDF-SHA256 of an EIP-712 signature. It signs twice, because
 * randomized signatures would give an unrecoverable key.
 *
 * @param wallet The subject's externally owned account, whose signatures nobody else sees.
 * @param provider Each data provider gets a different key.
 * @throws FatalError `SIGNATURE_NOT_PRIVATE` before anything is signed. `WALLET_NOT_DETERMINISTIC`, also for contract signatures.
 */
export async function deriveSubjectSecret(wallet: TypedDataSigner, provider: Address): Promise<Uint8Array> {
  rejectExposedSignatures(
    wallet,
    "Use generateRecoveryKey(), or markSignaturesPrivate(wallet) if they stay on this device.",
  );

  const parameters = {
    domain: subjectKeyDomain,
    types: subjectKeyTypes,
    primaryType: "SubjectKey",
    message: { purpose: SUBJECT_KEY_PURPOSE, provider: getAddress(provider) },
  } as const;
  const first = await wallet.signTypedData(parameters);
  const second = await wallet.signTypedData(parameters);
  const bytes = /^0x[0-9a-f]{130}$/i.test(first) ? hexToBytes(first) : undefined;
  if (bytes === undefined || first.toLowerCase() !== second.toLowerCase()) {
    throw new FatalError(
      "WALLET_NOT_DETERMINISTIC",
      "The wallet " +
        `${bytes === undefined ? "didn't give an ECDSA signature" : "signed the same message in two ways"}, so ` +
        "you couldn't recover a key made from it. Use another wallet or a key file.",
      { docsPath: "protocol/queries.md#subject-keys" },
    );
  }
  // Without v: wallets write it as 0, 1, 27 or 28.
  return hkdf(sha256, bytes.subarray(0, 64), undefined, utf8("quorate/subject/wallet/v1"), 32);
}

/**
 * Derives another 32-byte secret for a person who has several references at one data provider. Each reference needs its
 * own key, but a wallet gives only one secret.
 *
 * @param secret From {@link deriveSubjectSecret} or a key file.
 * @param number From 0, which returns the secret itself.
 * @throws FatalError `INVALID_KEY` if the secret isn't 32 bytes.
 */
export function deriveAdditionalSubjectSecret(secret: Uint8Array, number: number): Uint8Array {
  const key = key32(secret, "The subject's secret");
  if (!Number.isSafeInteger(number) || number < 0) throw new RangeError("secrets are numbered from 0");
  return number === 0 ? key : hkdf(sha256, key, undefined, utf8(`quorate/subject/further/v1/${number}`), 32);
}

/**
 * Derives a subject's keys for a data provider.
 *
 * @param secret From {@link deriveSubjectSecret} or a key file.
 * @throws FatalError `INVALID_KEY` if the secret isn't 32 bytes.
 */
export function subjectFromSecret(secret: Uint8Array, provider: Address): Subject {
  const key = key32(secret, "The subject's secret");
  const salt = hexToBytes(getAddress(provider));
  const seed = hkdf(sha256, key, salt, utf8("quorate/subject/key/v1"), 32);
  const nk = fromBigEndian(hkdf(sha256, key, salt, utf8("quorate/subject/nk/v1"), 32)) >> 6n;
  return { provider: getAddress(provider), nk, ...eddsaKey(seed) };
}

/** Derives an EdDSA-Poseidon key pair from a 32-byte seed, exactly as circomlibjs does. */
export function eddsaKey(seed: Uint8Array): Pick<Subject, "publicKey" | "sign"> {
  const digest = blake512(seed);
  const head = digest.slice(0, 32);
  head[0] = (head[0] ?? 0) & 0xf8;
  head[31] = ((head[31] ?? 0) & 0x7f) | 0x40;
  // The clamped scalar is a multiple of the cofactor 8; signatures use it without.
  const scalar = fromLittleEndian(head) >> 3n;
  const prefix = digest.slice(32);
  const { x: Ax, y: Ay } = Point.BASE.multiply(scalar % subgroupOrder).toAffine();
  return {
    publicKey: [Ax, Ay],
    sign: (message) => {
      const nonce = fromLittleEndian(blake512(concatBytes(prefix, toLittleEndian(message)))) % subgroupOrder;
      const { x: R8x, y: R8y } = Point.BASE.multiply(nonce).toAffine();
      const S = (nonce + hash(R8x, R8y, Ax, Ay, message) * 8n * (scalar % subgroupOrder)) % subgroupOrder;
      return { R8x, R8y, S };
    },
  };
}

/**
 * Verifies an EdDSA-Poseidon signature as the circuits do. It also checks that both points are on the curve, that the
 * key isn't low-order, and that `S` is below the subgroup's order. It never throws for untrusted numbers.
 */
export function verifySignature(publicKey: PublicKey, message: bigint, signature: SubjectSignature): boolean {
  const { R8x, R8y, S } = signature;
  const [Ax, Ay] = publicKey;
  // Check this first: a negative or huge scalar must not reach the arithmetic.
  if (S < 0n || S >= subgroupOrder || message < 0n || message >= FIELD_MODULUS) return false;
  const key = toPoint(Ax, Ay);
  const nonce = toPoint(R8x, R8y);
  if (key === undefined || nonce === undefined || key.clearCofactor().is0()) return false;
  const challenge = hash(R8x, R8y, Ax, Ay, message) % subgroupOrder;
  const left = Point.BASE.multiplyUnsafe(S);
  const right = nonce.add(key.clearCofactor().multiplyUnsafe(challenge));
  return left.equals(right);
}

/** Checks that an untrusted public key is on the curve and isn't low-order. */
export function isPublicKey([Ax, Ay]: PublicKey): boolean {
  const point = toPoint(Ax, Ay);
  return point !== undefined && !point.clearCofactor().is0();
}

/**
 * Computes a subject's ID from their public key and identity hash.
 *
 * @param person From `personOf`, or 0 if no identity document was checked.
 * @throws FatalError `FIELD_OVERFLOW`.
 */
export function subjectIdOf([Ax, Ay]: PublicKey, person: bigint): bigint {
  return hash(Ax, Ay, person);
}

function toPoint(x: bigint, y: bigint): InstanceType<typeof Point> | undefined {
  if (x < 0n || y < 0n || x >= FIELD_MODULUS || y >= FIELD_MODULUS) return undefined;
  const { a, d } = Point.CURVE();
  const [x2, y2] = [(x * x) % FIELD_MODULUS, (y * y) % FIELD_MODULUS];
  const onCurve = (a * x2 + y2 - 1n - ((d * x2) % FIELD_MODULUS) * y2) % FIELD_MODULUS === 0n;
  return onCurve ? Point.fromAffine({ x, y }) : undefined;
}

function fromLittleEndian(bytes: Uint8Array): bigint {
  return bytes.reduceRight((sum, byte) => (sum << 8n) | BigInt(byte), 0n);
}

function fromBigEndian(bytes: Uint8Array): bigint {
  return bytes.reduce((sum, byte) => (sum << 8n) | BigInt(byte), 0n);
}

function toLittleEndian(value: bigint): Uint8Array {
  return Uint8Array.from({ length: 32 }, (_, n) => Number((value >> BigInt(8 * n)) & 0xffn));
}
