// What keeps the web app from paying more than the user confirmed.
import type { GuardModules } from "./module.ts";

export const WEB_MODULES: GuardModules = {
  checkout: {
    package: "web",
    sources: ["../app/data/handover.ts", "../app/features/request/{payment/*,preview}.ts"],
    tests: ["../app/features/request/{payment/payment,preview}.test.ts"],
  },
};
