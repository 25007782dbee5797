import { getJournalStep } from "../internal/journal/journal-entry.ts";
import { findPlace, getJobFacts } from "../internal/journal/state.ts";
import { estimateDailyGasCost } from "../internal/runtime/gas-watch.ts";
import { readPendingCalls } from "../internal/runtime/offline.ts";
import { getProfilePrices } from "../internal/runtime/presence.ts";
import { getTurnTime } from "../internal/runtime/rotation.ts";
import { getAgentStorage } from "../internal/runtime/run-agent.ts";

/** @deprecated Use {@link estimateDailyGasCost}. */
export const gasMoneyOfDay: typeof estimateDailyGasCost = estimateDailyGasCost;
/** @deprecated Use {@link getJournalStep}. */
export const stepOf: typeof getJournalStep = getJournalStep;
/** @deprecated Use {@link readPendingCalls}. */
export const readOutlook: typeof readPendingCalls = readPendingCalls;
/** @deprecated Use {@link getProfilePrices}. */
export const pricesOf: typeof getProfilePrices = getProfilePrices;
/** @deprecated Use {@link getTurnTime}. */
export const turnOf: typeof getTurnTime = getTurnTime;
/** @deprecated Use {@link getAgentStorage}. */
export const agentHoldings: typeof getAgentStorage = getAgentStorage;
/** @deprecated Use {@link getJobFacts}. */
export const factsOf: typeof getJobFacts = getJobFacts;
/** @deprecated Use {@link findPlace}. */
export const placeOf: typeof findPlace = findPlace;
