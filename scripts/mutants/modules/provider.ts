// What protects a provider's bonds and a keeper's stakes, and their view of the chain.
import type { GuardModules } from "./module.ts";

export const PROVIDER_MODULES: GuardModules = {
  voting: {
    package: "agent",
    sources: ["internal/performing/{own-messages,own-offer,perform,transacting,vote-guard,voting}.ts"],
    tests: ["internal/performing/{own-messages,perform,transacting,vote-guard,voting}.test.ts"],
  },
  keeper: {
    package: "agent",
    sources: ["internal/orders/{judge-order,keeper-sender,keeper-store,loss-limit,order-keeper}.ts"],
    tests: ["internal/orders/*.test.ts"],
  },
  bonds: {
    package: "agent",
    sources: [
      "internal/offers/{gas-losses,judge-request,offer-maker,request-facts}.ts",
      "internal/planning/{accepting,judge-panel}.ts",
      "internal/{newcomers/exposure,runtime/treasury,capacity/shares}.ts",
    ],
    tests: [
      "internal/offers/{forced-endings,gas-losses,judge,offer-maker,request-facts}.test.ts",
      "internal/{planning/accepting,newcomers/newcomers,runtime/treasury,capacity/capacity,capacity/shares}.test.ts",
    ],
  },
  "vote-plans": {
    package: "agent",
    sources: ["internal/planning/{committing,effects,job-view,revealing,set-voting}.ts"],
    tests: ["internal/{planning/effects,planning/set-voting,journal/reduce}.test.ts"],
  },
  gaps: { package: "chain", sources: ["follower/gap.ts"], tests: ["follower/{gap,gap-crossing}.test.ts"] },
  resync: {
    package: "agent",
    sources: ["internal/runtime/{recover-commitments,resync}.ts", "internal/journal/{compact-journal,past-jobs}.ts"],
    tests: ["internal/{runtime/recover-commitments,runtime/resync,journal/compact-journal}.test.ts"],
  },
  failover: {
    package: "chain",
    sources: ["rpc/{failover,failures,results}.ts", "quorum-{read,transport}.ts"],
    tests: ["rpc/{failover,failures,results,transport}.test.ts", "quorum-transport.test.ts"],
  },
  peers: {
    package: "agent",
    sources: ["internal/{performing/peer-messages,orders/order-requests}.ts"],
    tests: ["internal/{performing/peer-messages,orders/order-requests}.test.ts"],
  },
  capacity: {
    package: "agent",
    sources: ["internal/capacity/{backlog,holdings,renewal}.ts"],
    tests: ["internal/capacity/{backlog,holdings,renewal}.test.ts"],
  },
  heads: {
    package: "chain",
    sources: ["rpc/heads.ts", "checked-job.ts"],
    tests: ["rpc/heads.test.ts", "checked-job.test.ts"],
  },
};
