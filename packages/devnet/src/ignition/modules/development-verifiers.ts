import { buildModule, type IgnitionModule } from "@nomicfoundation/ignition-core";

/**
 * Deploys both circuits' verifiers with the development keys. Anyone can forge proofs for these keys, so the contracts
 * only deploy on local chains.
 */
const developmentVerifiersModule: IgnitionModule = buildModule("DevelopmentVerifiers", (m) => {
  return {
    sealedAnswerVerifier: m.contract("SealedAnswerVerifier"),
    scorecardVerifier: m.contract("ScorecardVerifier"),
  };
});

export default developmentVerifiersModule;
