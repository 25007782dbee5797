import { isLocalChain } from "@quorate/chain";
import type { BeaconName } from "@quorate/programs/internal";

/** A randomness beacon with drand's scheme `bls-unchained-g1-rfc9380`. */
export type Beacon = {
  readonly name: BeaconName;
  /** Its chain hash in hex, which identifies it to relays. */
  readonly hash: string;
  /** Compressed point of BLS12-381's G2, in hex. Never taken from a certificate or a relay. */
  readonly publicKey: string;
  /** Time of round 1, unix seconds. */
  readonly genesis: number;
  /** Seconds between rounds. */
  readonly period: number;
  /**
   * The minimum time from a commitment's block to its round, in seconds. Raising it would invalidate honest
   * certificates.
   */
  readonly margin: number;
};

/**
 * The League of Entropy's beacon, as announced at https://drand.love/blog/2023/10/16/quicknet-is-live. The margin is
 * for a block's time that lags behind the real one, and for reorgs.
 */
export const quicknet: Beacon = {
  name: "drand quicknet",
  hash: "52db9ba70e0cc0f6eaf7803dd07447a1f5477735fd3f661792ba94600c84e971",
  publicKey:
    "83cf0f2896adee7eb8b5f01fcad3912212c437e0073e911fb90022d3e760183c8c4b450b6a0a6c3ac6a5776a2d1064510d1fec758c921cc22b0e17e63aaf4bcb5ed66304de9cf809bd274ca73bab4af5a6e9c76a4bc09e76eae8991ef5ece45a",
  genesis: 1_692_803_367,
  period: 3,
  margin: 600,
};

/** The local market's beacon. Its secret key is public, so it's only accepted on a local chain. */
export const testBeacon: Beacon = {
  name: "the test beacon",
  hash: "a0f50614fc7b3470883040bf970c8412ffc0b0ca47eddbc64756ed3abc87182e",
  publicKey:
    "90881bb8a973c1f60079fea1acf86037c81dee02956822a594c5f62f358edb4439f57c9b32ca36d16097ec71cf9feab20ac760be5b0aa51d2783c71b8a01c12f175f42fed738e7dfda37ccf7029cd0357890ff3f28ef5b47d2ae9fae334bddf5",
  genesis: 1,
  period: 1,
  margin: 2,
};

/** The beacons that are accepted on a chain, preferred one first. */
export function getBeacons(chainId: number): readonly Beacon[] {
  return isLocalChain(chainId) ? [testBeacon, quicknet] : [quicknet];
}

/** The first round that comes out at or after a time in unix seconds. */
export function getRoundFrom({ genesis, period }: Beacon, time: number): number {
  return Math.max(0, Math.ceil((time - genesis) / period)) + 1;
}

/** When a round comes out, unix seconds. */
export function getRoundTime({ genesis, period }: Beacon, round: number): number {
  return genesis + (round - 1) * period;
}

/**
 * Verifies a round's signature, offline.
 *
 * @param signature In hex without `0x`.
 * @returns The round's randomness in hex, which is the signature's SHA-256. Undefined if the beacon didn't sign this.
 */
export async function verifyRound(beacon: Beacon, round: number, signature: string): Promise<string | undefined> {
  // The curve is large, and most pages never need it.
  return (await import("./bls.ts")).verifySignature(beacon.publicKey, round, signature);
}
