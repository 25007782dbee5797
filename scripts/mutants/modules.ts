// The modules that guard money, secrets and verdicts.
import type { GuardModules } from "./modules/module.ts";
import { PROVIDER_MODULES } from "./modules/provider.ts";
import { QUERY_MODULES } from "./modules/queries.ts";
import { RELAY_MODULES } from "./modules/relay.ts";
import { REQUESTER_MODULES } from "./modules/requester.ts";
import { WEB_MODULES } from "./modules/web.ts";

export const MODULES: GuardModules = {
  ...REQUESTER_MODULES,
  ...PROVIDER_MODULES,
  ...QUERY_MODULES,
  ...RELAY_MODULES,
  ...WEB_MODULES,
};
