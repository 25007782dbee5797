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
      "internal/consent/{cookies,decide,fresh-login,links,login,mailbox,page,review,sign-in,steps}.ts",
      "internal/storage/logins.ts",
    ],
    tests: ["internal/consent/*.test.ts", "internal/storage/logins.test.ts"],
  },
  leavers: {
    package: "domain",
    sources: [
      "internal/{several-records,sums}.ts",
      "internal/import/{erased-people,missing-people}.ts",
      "internal/sources/{career,forgotten-source,holds,jobs,match,settle}.ts",
      "internal/storage/freshness.ts",
    ],
    tests: [
      "internal/{several-records,sums}.test.ts",
      "internal/import/{erased-people,missing-people}.test.ts",
      "internal/sources/{career,forgotten-source,holds,jobs,match,settle}.test.ts",
      "internal/storage/freshness.test.ts",
    ],
  },
  imports: {
    package: "domain",
    sources: [
      "internal/import/{changes,journal,known-people,run,selection,timestamp-check,unsourced}.ts",
      "internal/sources/{file,people,plan}.ts",
    ],
    tests: [
      "internal/import/{changes,commit,run,selection,timestamp-check,timestamps,unsourced}.test.ts",
      "internal/sources/{file,forgotten-source,people,plan}.test.ts",
    ],
  },
};
