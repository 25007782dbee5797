// What keeps strangers from filling a relay.
import type { GuardModules } from "./module.ts";

export const RELAY_MODULES: GuardModules = {
  admission: {
    package: "relay",
    sources: ["admission/*.ts", "{links,trust}.ts", "store/quotas.ts"],
    tests: ["admission/*.test.ts", "{links,trust}.test.ts", "store/quotas.test.ts"],
  },
};
