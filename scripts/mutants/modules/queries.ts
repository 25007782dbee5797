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
    sources: [
      "internal/consent/{check-logout,cookies,decide,fresh-login,links,login,mailbox,page,review,sessions,sign-in,sign-out,steps}.ts",
      "internal/storage/logins.ts",
    ],
    tests: ["internal/consent/*.test.ts", "internal/storage/logins.test.ts"],
  },
  leavers: {
    package: "domain",
    sources: [
      "internal/several-records.ts",
      "internal/import/erased-people.ts",
      "internal/sources/{career,guards,holds,jobs,match,settle}.ts",
      "internal/storage/freshness.ts",
    ],
    tests: [
      "internal/several-records.test.ts",
      "internal/import/erased-people.test.ts",
      "internal/sources/{career,default-source,guards,holds,jobs,match,settle}.test.ts",
      "internal/storage/freshness.test.ts",
    ],
  },
  imports: {
    package: "domain",
    sources: [
      "internal/import/{changes,journal,run,selection,timestamp-check}.ts",
      "internal/sources/{contracts,file,findings,people,plan,take-rows}.ts",
    ],
    tests: [
      "internal/import/{changes,commit,run,selection,timestamp-check,timestamps}.test.ts",
      "internal/sources/{default-source,file,people,plan}.test.ts",
    ],
  },
};
