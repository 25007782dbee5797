import type { Circuit } from "@quorate/receipt-check/internal/questions";
import type { CircuitInputs } from "../inputs.ts";

/** The paths of one circuit's artifacts. */
export type CircuitFiles = {
  /** Witness calculator. */
  readonly wasm: string;
  /** Proving key. */
  readonly zkey: string;
  /** A trusted setup's verification key, in snarkjs' format. Default: this package's. */
  readonly verificationKey?: unknown;
};

/** The first message to the child process. */
export type ChildSettings = {
  readonly kind: "settings";
  readonly files: Readonly<Record<Circuit, CircuitFiles>>;
  /** External prover; the witness goes through files in `scratch`. */
  readonly executable?: { readonly path: string; readonly scratch: string } | undefined;
};

/** A request to the child process. */
export type ChildRequest =
  | { readonly kind: "warm"; readonly id: number; readonly circuit: Circuit }
  | { readonly kind: "prove"; readonly id: number; readonly circuit: Circuit; readonly inputs: CircuitInputs };

/** Points of a proof, as decimal strings in snarkjs' order. */
export type ProofPoints = {
  readonly a: readonly string[];
  readonly b: readonly (readonly string[])[];
  readonly c: readonly string[];
};

/** The child process's reply. */
export type ChildReply =
  | { readonly kind: "warm"; readonly id: number }
  | {
      readonly kind: "proof";
      readonly id: number;
      readonly points: ProofPoints;
      readonly signals: readonly string[];
      readonly witnessMs: number;
      readonly proveMs: number;
    }
  | {
      readonly kind: "failed";
      readonly id: number;
      /** `witness`: the circuit rejects the inputs. `proof`: the proof doesn't verify. `prover`: anything else. */
      readonly stage: "witness" | "proof" | "prover";
      readonly message: string;
    };
