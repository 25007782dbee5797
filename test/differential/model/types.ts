// The model's inputs and outputs. Addresses and hashes are lowercase, times are Unix seconds, and amounts are base
// units.
import type { Address, Hex } from "@quorate/core/internal";

export type { Address, Hex } from "@quorate/core/internal";

/** A signature with metadata, so that the model needs no elliptic curve math. */
export type Signature = {
  readonly raw: Hex;
  /**
   * Account that signed; undefined when the bytes are no ECDSA signature as the market takes them (65 bytes, low s).
   */
  readonly by: Address | undefined;
  /** The signed digest. For any other digest, the signature has no signer. */
  readonly over: Hex;
};

/** An event as it has to be logged. */
export type ModelEvent = {
  readonly at: Address;
  readonly name: string;
  readonly args: Readonly<Record<string, unknown>>;
};

/** An argument that the model cannot know: how much gas was left. */
export const ANYTHING: unique symbol = Symbol("anything");

/** The error of a call: name and arguments in their order; without a name, a failure without data. */
export type ModelError = { readonly name: string | undefined; readonly args: readonly unknown[] };

/** Thrown inside the model when a call reverts. It never escapes the model. */
export class Refusal extends Error {
  readonly error: ModelError;

  constructor(name?: string, ...args: readonly unknown[]) {
    super(name ?? "failure without data");
    this.error = { name, args };
  }
}

/** Refuses a call. */
export function refuse(name: string, ...args: readonly unknown[]): never {
  throw new Refusal(name, ...args);
}

/** A call's context: sender, time and external effects. */
export type Context = {
  readonly sender: Address;
  /** Timestamp of the block. */
  readonly now: number;
  /** The transaction's gas limit, if it's deliberately low. */
  readonly gas?: number | undefined;
  readonly emit: (at: Address, name: string, args: Readonly<Record<string, unknown>>) => void;
};

/** The chain of the tests. */
export const CHAIN_ID = 31_337;
/** Highest amount. */
export const MAX_AMOUNT: bigint = 2n ** 96n - 1n;
export const ZERO_ADDRESS: Address = "0x0000000000000000000000000000000000000000";
export const ZERO_HASH: Hex = `0x${"00".repeat(32)}`;
/** Modulus of the scalar field of BN254. */
export const FIELD: bigint = 21888242871839275222246405745257275088548364400416034343698204186575808495617n;
