export { createProver, type Prover, type ProverOptions } from "./prover/prover.ts";
