// What protects those who pay for a job, or rely on its result.
import type { GuardModules } from "./module.ts";

export const REQUESTER_MODULES: GuardModules = {
  certificates: {
    package: "sdk",
    sources: [
      "certificates/{accepts,certificate,check-certificate,identify-program,open-shown,read-settlement}.ts",
      "tables/{check-tables,left-out,reread}.ts",
      "rules/table-rules.ts",
    ],
    tests: ["{certificates,tables}/*.test.ts", "mock/job-market.test.ts"],
  },
  // The rest of the certificate check: what a job claims about its draw, its rules and its data's origin.
  claims: {
    package: "sdk",
    sources: [
      "draws/{check-commitment,check-draw,verify-draw,verify-source}.ts",
      "rules/{check-rules,requirements}.ts",
      "origins/{check-holders,check-origins}.ts",
    ],
    tests: ["{draws,rules}/*.test.ts", "origins/check-*.test.ts"],
  },
  directory: { package: "sdk", sources: ["directory/*.ts"], tests: ["directory/*.test.ts"] },
  payment: { package: "sdk", sources: ["requester/payment/*.ts"], tests: ["requester/{payment,request}/*.test.ts"] },
  sending: {
    package: "sdk",
    sources: ["internal/sending/*.ts", "actions/paying/*.ts"],
    tests: ["internal/{sending,wallets}/*.test.ts", "actions/paying/*.test.ts"],
  },
};
