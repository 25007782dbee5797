// For Quorate's own packages. Any release may change these.

export * from "./node.ts";
export { circuitArtifacts } from "./prover/artifacts.ts";
export { createKeyVerifier } from "./prover/key-verifier.ts";
export { proveSample } from "./prover/sample.ts";
export { type Contribution, readConstraints, runSetupStep } from "./prover/setup.ts";
