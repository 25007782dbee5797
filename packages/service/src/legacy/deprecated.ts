import { checkpointWal } from "../database/checkpoint-wal.ts";
import { throttleInfoLogs } from "../host/logger.ts";
import { setJsonMembers } from "../host/policy-file.ts";
import { createSourceResolver } from "../http/callers.ts";
import type { ConcurrencyLimiter, RateLimiter, SharedQuota } from "../http/limiters.ts";
import { createConcurrencyLimiter, createRateLimiter } from "../http/limiters.ts";

/** @deprecated Use {@link checkpointWal}. */
export const emptyLog: typeof checkpointWal = checkpointWal;
/** @deprecated Use {@link throttleInfoLogs}. */
export const limitInfo: typeof throttleInfoLogs = throttleInfoLogs;
/** @deprecated Use {@link setJsonMembers}. */
export const withMembers: typeof setJsonMembers = setJsonMembers;
/** @deprecated Use {@link createSourceResolver}. */
export const createSourceOf: typeof createSourceResolver = createSourceResolver;
/** @deprecated Use {@link RateLimiter}. */
export type Budget = RateLimiter;
/** @deprecated Use {@link createRateLimiter}. */
export const createBudget: typeof createRateLimiter = createRateLimiter;
/** @deprecated Use {@link createConcurrencyLimiter}. */
export const createPlaces: typeof createConcurrencyLimiter = createConcurrencyLimiter;
/** @deprecated Use {@link ConcurrencyLimiter}. */
export type Places = ConcurrencyLimiter;
/** @deprecated Use {@link SharedQuota}. */
export type Shared = SharedQuota;
