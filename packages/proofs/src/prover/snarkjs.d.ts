// Types for the parts of snarkjs, ffjavascript and circom_runtime that the prover uses. None of them ships types.
declare module "snarkjs" {
  export const groth16: {
    verify(key: unknown, publicSignals: readonly string[], proof: unknown): Promise<boolean>;
  };

  /** Decimal strings; points in projective coordinates. */
  export type VerificationKey = { readonly nPublic: number; readonly vk_alpha_1: readonly string[] } & Readonly<
    Record<"vk_beta_2" | "vk_gamma_2" | "vk_delta_2" | "IC", readonly (readonly string[])[]>
  >;
  type Logger = Readonly<Record<"info" | "warn" | "error" | "debug", (text: string) => void>>;
  export const powersOfTau: {
    newAccumulator(curve: unknown, power: number, to: string): Promise<unknown>;
    contribute(from: string, to: string, name: string, randomness: string): Promise<unknown>;
    preparePhase2(from: string, to: string): Promise<void>;
    verify(phase1: string, logger: Logger): Promise<boolean>;
  };
  export const curves: { getCurveFromName(name: string): Promise<unknown> };
  export const zKey: {
    newZKey(r1cs: string | Uint8Array, phase1: string, zkey: string, logger?: Logger): Promise<Uint8Array | -1>;
    contribute(from: string, to: string, name: string, randomness: string): Promise<Uint8Array>;
    beacon(
      from: string,
      to: string,
      name: string,
      hex: string,
      exponent: number,
      logger?: Logger,
    ): Promise<Uint8Array | false>;
    verifyFromInit(initial: string, phase1: string, zkey: string, logger: Logger): Promise<boolean>;
    exportVerificationKey(zkey: string): Promise<VerificationKey>;
    exportSolidityVerifier(zkey: string, templates: { readonly groth16: string }): Promise<string>;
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
