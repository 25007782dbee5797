// Types for the parts of snarkjs, ffjavascript and circom_runtime that the prover uses. None of them ships types.
declare module "snarkjs" {
  export const groth16: {
    verify(key: unknown, publicSignals: readonly string[], proof: unknown): Promise<boolean>;
  };
}

declare module "ffjavascript" {
  export function buildBn128(isSingleThread: boolean, extend: (module: never) => void): Promise<unknown>;
}

declare module "circom_runtime" {
  export type WitnessCalculator = {
    /** Witness as a `.wtns` file. */
    calculateWTNSBin(inputs: Readonly<Record<string, unknown>>, sanityCheck: boolean): Promise<Uint8Array>;
  };
  export function WitnessCalculatorBuilder(
    code: Uint8Array,
    options: { readonly memorySize: number },
  ): Promise<WitnessCalculator>;
}
