// Former names of the main entry.

import { getMarketDomain } from "../client/market-client.ts";
import { toFixedDraw } from "../draws/to-fixed-draw.ts";
import { getRevertData } from "../errors/errors.ts";
import type { KeeperFallback } from "../requester/context.ts";
import { filterTrusted } from "../requester/offers/list-providers.ts";
import { completeJobOptions, getMaxEscrow } from "../requester/request/build-request.ts";
import type { JobOptions } from "../requester/request/job-options.ts";
import { buildJobView, type KeeperActionView } from "../requester/tracking/job-view.ts";
import { getProviderHistory } from "../trust/history.ts";
import { findBackingProblem } from "../trust/judge-offer.ts";

/** @deprecated Use {@link getMarketDomain}. */
export const domainOf: typeof getMarketDomain = getMarketDomain;

/** @deprecated Use {@link toFixedDraw}. */
export const fixedDrawOf: typeof toFixedDraw = toFixedDraw;

/** @deprecated Use {@link getRevertData}. */
export const revertDataOf: typeof getRevertData = getRevertData;

/** @deprecated Use {@link KeeperFallback}. */
export type SelfHelp = KeeperFallback;

/** @deprecated Use {@link filterTrusted}. */
export const trustedAmong: typeof filterTrusted = filterTrusted;

/**
 * The terms of a job.
 *
 * @deprecated Use `JobOptions` from `@quorate/sdk/jobs`.
 */
export type JobWishes = JobOptions;

/** @deprecated Use {@link getMaxEscrow}. */
export const escrowBoundOf: typeof getMaxEscrow = getMaxEscrow;

/** @deprecated Use {@link completeJobOptions}. */
export const completeWishes: typeof completeJobOptions = completeJobOptions;

/** @deprecated Use {@link buildJobView}. */
export const jobViewOf: typeof buildJobView = buildJobView;

/** @deprecated Use {@link KeeperActionView}. */
export type HelpView = KeeperActionView;

/** @deprecated Use {@link getProviderHistory}. */
export const historyOf: typeof getProviderHistory = getProviderHistory;

/** @deprecated Use {@link findBackingProblem}. */
export const doubtAbout: typeof findBackingProblem = findBackingProblem;
