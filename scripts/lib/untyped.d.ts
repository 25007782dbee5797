// Minimal declarations for packages that ship no types.
declare module "spdx-satisfies" {
  export default function satisfies(expression: string, allowed: string[]): boolean;
}

declare module "snarkjs" {
  /** Decimal strings; points in projective coordinates. */
  export type VerificationKey = { readonly nPublic: number; readonly vk_alpha_1: readonly string[] } & Readonly<
    Record<"vk_beta_2" | "vk_gamma_2" | "vk_delta_2" | "IC", readonly (readonly string[])[]>
  >;
  export const zKey: {
    newZKey(r1cs: string, phase1: string, zkey: string): Promise<Uint8Array | -1>;
    beacon(from: string, to: string, name: string, beaconHex: string, iterationsExponent: number): Promise<Uint8Array>;
    exportVerificationKey(zkey: string): Promise<VerificationKey>;
    exportSolidityVerifier(zkey: string, templates: { readonly groth16: string }): Promise<string>;
  };
}

declare module "circomlibjs" {
  export const poseidonContract: {
    createCode(inputs: number): string;
    generateABI(inputs: number): {
      readonly type: "function";
      readonly name: string;
      readonly inputs: readonly unknown[];
      readonly outputs: readonly { readonly type: string }[];
      readonly stateMutability: string;
    }[];
  };
}
