// What protects a provider's bonds and a keeper's stakes, and their view of the chain.
import type { GuardModules } from "./module.ts";

export const PROVIDER_MODULES: GuardModules = {};
