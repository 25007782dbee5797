// What protects those who pay for a job, or rely on its result.
import type { GuardModules } from "./module.ts";

export const REQUESTER_MODULES: GuardModules = {
  certificates: {
    package: "sdk",
    sources: [
      "verify/{check-certificate,rerun,verify}.ts",
      "verify/parse/{accepts,certificate,open-shown,parse-job}.ts",
      "verify/read/{read-chain,read-settlement}.ts",
      "verify/compare/{compare-chain,compare-job,program,settlement,tables}.ts",
      "programs/identify/identify-program.ts",
      "programs/tables/{left-out,reread,same-list}.ts",
      "programs/rules/table-rules.ts",
    ],
    tests: ["verify/**/*.test.ts", "programs/{identify,tables}/*.test.ts", "client/mock/job-market.test.ts"],
  },
  // The rest of the certificate check: what a job claims about its draw, its rules and its data's origin.
  claims: {
    package: "sdk",
    sources: [
      "verify/verify-draw.ts",
      "verify/parse/draw-claim.ts",
      "verify/read/{read-draw,read-origins}.ts",
      "verify/compare/{draw,holders,origin-claims,origins,rules,settings}.ts",
      "jobs/draws/check-draw.ts",
    ],
    tests: ["verify/{check-steps,verify-draw}.test.ts", "verify/compare/*.test.ts"],
  },
  // Which rows and ballots count, and which values of a filter stay on the machine.
  filters: {
    package: "tables",
    sources: [
      "mapping/{edit-filters,left-out-rows,private-filters,roles,row-filter,select-rows}.ts",
      "ballots/{prepare-ballots,read-times,voters}.ts",
    ],
    tests: ["{ballots,mapping}/*.test.ts", "prepare-table.test.ts"],
  },
  // What a rules hash covers.
  rules: {
    package: "sdk",
    sources: [
      "programs/rules/{announcement,coverage,data-as-code,hash-rules,project-code}.ts",
      "programs/tables/{record,write-record}.ts",
    ],
    tests: ["programs/{rules,tables}/*.test.ts", "verify/compare/*.test.ts"],
  },
  // Announcing a link or locking a draw, and paying for its result once.
  announcements: {
    package: "sdk",
    sources: [
      "links/{announce,link-steps,plan-result,publish-result,run-link-job}.ts",
      "verify/{check-link,predict}.ts",
      "verify/{parse/announcement,parse/not-before,read/read-link,compare/link,compare/optional-columns}.ts",
      "chain/result-registry.ts",
      "jobs/draws/{check-seed,commit-draw,draw-seed}.ts",
    ],
    tests: [
      "links/*.test.ts",
      "verify/{check-link,parse/link,parse/not-before,read/read-link,compare/announcement}.test.ts",
      "jobs/draws/{check-seed,commit-draw,draw-seed}.test.ts",
    ],
  },
  // Finding a call's saved run, so that nobody pays twice.
  runs: {
    package: "sdk",
    sources: ["jobs/find/*.ts", "jobs/{cancel-job,reservation}.ts", "jobs/engine/claim.ts"],
    tests: [
      "jobs/find/*.test.ts",
      "jobs/{cancel-job,reservation}.test.ts",
      "jobs/engine/claim.test.ts",
      "client/call-hash.test.ts",
    ],
  },
  evidence: {
    package: "sdk",
    sources: ["chain/evidence/*.ts"],
    tests: ["chain/evidence/*.test.ts", "verify/read/evidence.test.ts"],
  },
  // What keeps a project from sending secrets, and files outside it.
  secrets: {
    package: "sdk",
    sources: ["load/secrets.ts", "load/project/{disk,layout,may-send}.ts"],
    tests: ["load/secrets.test.ts", "load/project/*.test.ts"],
  },
  rewards: {
    package: "sdk",
    sources: ["links/rewards/*.ts", "links/plan-reward-claim.ts"],
    tests: ["links/rewards/*.test.ts", "links/plan-reward-claim.test.ts"],
  },
  history: {
    package: "sdk",
    sources: ["chain/reading/probe-history.ts"],
    tests: ["chain/reading/probe-history.test.ts"],
  },
  directory: { package: "sdk", sources: ["market/directory/*.ts"], tests: ["market/directory/*.test.ts"] },
  payment: { package: "sdk", sources: ["jobs/steps/payment/*.ts"], tests: ["jobs/steps/{payment,request}/*.test.ts"] },
  sending: {
    package: "sdk",
    sources: ["chain/sending/*.ts", "chain/actions/paying/*.ts"],
    tests: ["chain/{sending,wallets}/*.test.ts", "chain/actions/paying/*.test.ts"],
  },
};
