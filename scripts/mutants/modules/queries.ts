// What protects the people in a query, and those who rely on its answer.
import type { GuardModules } from "./module.ts";

export const QUERY_MODULES: GuardModules = {
  receipts: {
    package: "receipt-check",
    sources: [
      "{challenge,check-receipt,key-risk,receipt,verdict,verifiers,verify}.ts",
      "internal/{accepts,resolve-expected,signature}.ts",
    ],
    // That one bundles the package.
    tests: ["**/!(receipt-check).test.ts"],
  },
  keys: {
    package: "proofs",
    sources: ["prover/{artifacts,key-verifier,verify-keys}.ts"],
    tests: ["prover/{artifacts,verify-keys}.test.ts"],
  },
  consent: {
    package: "domain",
    sources: ["internal/consent/{cookies,decide,fresh-login,links,login,mailbox,page,review,sign-in,steps}.ts"],
    tests: ["internal/consent/*.test.ts"],
  },
};
