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
};
