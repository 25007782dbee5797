// Minimal declarations for untyped packages that only these tests use.
declare module "snarkjs" {
  /** A proof as snarkjs writes it: decimal strings, points in projective coordinates. */
  export type Groth16Proof = {
    readonly pi_a: readonly string[];
    readonly pi_b: readonly (readonly string[])[];
    readonly pi_c: readonly string[];
    readonly protocol: string;
    readonly curve: string;
  };
  export const groth16: {
    fullProve(input: unknown, wasm: string, zkey: string): Promise<{ proof: Groth16Proof; publicSignals: string[] }>;
    verify(key: VerificationKey, publicSignals: readonly string[], proof: Groth16Proof): Promise<boolean>;
  };
}

declare module "circomlibjs" {
  type Element = Uint8Array;
  type Field = { e(value: bigint | string): Element; toObject(element: Element): bigint };
  export type Point = readonly [Element, Element];
  export type BabyJub = Readonly<Record<"Base8" | "Generator", Point> & Record<"order" | "subOrder", bigint>> & {
    readonly F: Field;
    addPoint(a: Point, b: Point): Point;
    mulPointEscalar(point: Point, scalar: bigint): Point;
    inCurve(point: Point): boolean;
    inSubgroup(point: Point): boolean;
  };
  export type Signature = { readonly R8: Point; readonly S: bigint };
  export type Eddsa = {
    readonly babyJub: BabyJub;
    readonly F: Field;
    prv2pub(key: Uint8Array): Point;
    signPoseidon(key: Uint8Array, message: Element): Signature;
    verifyPoseidon(message: Element, signature: Signature, key: Point): boolean;
  };
  export type Poseidon = { (inputs: readonly bigint[]): Element; readonly F: Field };
  export function buildEddsa(): Promise<Eddsa>;
  export function buildPoseidon(): Promise<Poseidon>;
}
