/// <reference path="./snarkjs.d.ts" />
// snarkjs' WebAssembly BN254, with one thread per core, patched with faster field arithmetic and batched point
// addition.
import { buildBn128 } from "ffjavascript";
import type { ModuleBuilder } from "./wasm/builder.ts";
import { replaceField } from "./wasm/field.ts";
import { addPointFunctions } from "./wasm/points.ts";

/** A point in the library's internal format, affine or projective. */
export type Point = Uint8Array;

/** A curve group. A coordinate is a field element, or a pair of them. */
export type Group<Coordinate = unknown> = {
  /** The prefix of its WebAssembly functions. */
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

/** A command for a worker thread. `var` identifies one of its buffers. */
export type Step =
  | { readonly cmd: "ALLOC"; readonly var: number; readonly len: number }
  | { readonly cmd: "ALLOCSET" | "SET"; readonly var: number; readonly buff: Uint8Array }
  | { readonly cmd: "GET"; readonly var: number; readonly len: number; readonly out: number }
  | {
      readonly cmd: "CALL";
      readonly fnName: string;
      readonly params: readonly ({ readonly var: number; readonly offset?: number } | { readonly val: number })[];
    };

/** A prime field with elements in Montgomery form. */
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
    /** Roots of unity, indexed by the base-2 logarithm of their order. */
    readonly w: readonly Uint8Array[];
    fft(values: Uint8Array): Promise<Uint8Array>;
    ifft(values: Uint8Array): Promise<Uint8Array>;
    /** Multiplies value n by `first · factor^n`. */
    batchApplyKey(values: Uint8Array, first: Uint8Array, factor: Uint8Array): Promise<Uint8Array>;
  };
  /** Queues commands for the next free worker. */
  readonly tm: { queueAction(steps: readonly Step[], moved: readonly ArrayBuffer[]): Promise<readonly Uint8Array[]> };
  terminate(): Promise<void>;
};

/**
 * Loads the process-wide patched curve. Call it before using snarkjs, since both share whichever curve is built first.
 */
export async function loadCurve(): Promise<Curve> {
  return (await buildBn128(false, (module: ModuleBuilder) => {
    replaceField(module, "f1m", BigInt(module.modules.bn128.q));
    replaceField(module, "frm", BigInt(module.modules.bn128.r));
    addPointFunctions(module, "g1m", "f1m", 32);
    addPointFunctions(module, "g2m", "f2m", 64);
  })) as Curve;
}
