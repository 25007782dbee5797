/// <reference path="./snarkjs.d.ts" />
// BN254 as snarkjs has it, in WebAssembly on a thread for each core, with faster fields and a faster way to add many
// points.
import { buildBn128 } from "ffjavascript";
import type { ModuleBuilder } from "./wasm/builder.ts";
import { replaceField } from "./wasm/field.ts";
import { addPointFunctions } from "./wasm/points.ts";

/** A point in the curve's own bytes: affine or projective. */
export type Point = Uint8Array;

/** A group; a coordinate is a number, or a pair of them. */
export type Group<Coordinate = unknown> = {
  /** Begins the names of its functions in WebAssembly. */
  readonly prefix: string;
  readonly zero: Point;
  readonly zeroAffine: Point;
  /** Its generator. */
  readonly g: Point;
  add(a: Point, b: Point): Point;
  double(point: Point): Point;
  timesScalar(point: Point, scalar: bigint): Point;
  toAffine(point: Point): Point;
  toObject(point: Point): readonly Coordinate[];
};

/** A step of a thread. `var` numbers a piece of its memory. */
export type Step =
  | { readonly cmd: "ALLOC"; readonly var: number; readonly len: number }
  | { readonly cmd: "ALLOCSET" | "SET"; readonly var: number; readonly buff: Uint8Array }
  | { readonly cmd: "GET"; readonly var: number; readonly len: number; readonly out: number }
  | {
      readonly cmd: "CALL";
      readonly fnName: string;
      readonly params: readonly ({ readonly var: number; readonly offset?: number } | { readonly val: number })[];
    };

/** A prime field, whose elements are in the form of Montgomery. */
export type Field = {
  readonly p: bigint;
  e(value: bigint): Uint8Array;
} & Readonly<Record<"add" | "sub" | "mul", (a: Uint8Array, b: Uint8Array) => Uint8Array>>;

/** BN254 with its threads. */
export type Curve = {
  readonly G1: Group<bigint>;
  readonly G2: Group<readonly [bigint, bigint]>;
  readonly F1: Field;
  readonly Fr: Field & {
    /** Roots of unity by the logarithm of their order. */
    readonly w: readonly Uint8Array[];
    fft(values: Uint8Array): Promise<Uint8Array>;
    ifft(values: Uint8Array): Promise<Uint8Array>;
    /** Multiplies value n by `first · factor^n`. */
    batchApplyKey(values: Uint8Array, first: Uint8Array, factor: Uint8Array): Promise<Uint8Array>;
  };
  /** Gives steps to the next thread that is free. */
  readonly tm: { queueAction(steps: readonly Step[], moved: readonly ArrayBuffer[]): Promise<readonly Uint8Array[]> };
  terminate(): Promise<void>;
};

/** The curve of this process. Call it before snarkjs is used: both share the one that is built first. */
export async function loadCurve(): Promise<Curve> {
  return (await buildBn128(false, (module: ModuleBuilder) => {
    replaceField(module, "f1m", BigInt(module.modules.bn128.q));
    replaceField(module, "frm", BigInt(module.modules.bn128.r));
    addPointFunctions(module, "g1m", "f1m", 32);
    addPointFunctions(module, "g2m", "f2m", 64);
  })) as Curve;
}
