export { type CircuitArtifacts, circuitArtifacts } from "./prover/artifacts.ts";
export { createKeyVerifier } from "./prover/key-verifier.ts";
export type { CircuitFiles } from "./prover/messages.ts";
export { createProver, type Proof, type ProveOptions, type Prover, type ProverOptions } from "./prover/prover.ts";
export { proveSample } from "./prover/sample.ts";
export { type Contribution, readConstraints, runSetupStep, type SetupSteps } from "./prover/setup.ts";
