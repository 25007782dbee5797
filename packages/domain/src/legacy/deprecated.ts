import { getDomainStorage } from "../internal/context.ts";

/** @deprecated Use {@link getDomainStorage}. */
export const domainHoldings: typeof getDomainStorage = getDomainStorage;
