import { estimateDailyGasCost } from "./internal/gas-watch.ts";
import { getJournalStep } from "./internal/journal-entry.ts";
import { readPendingCalls } from "./internal/offline.ts";
import { getProfilePrices } from "./internal/presence.ts";
import { getTurnTime } from "./internal/rotation.ts";
import { getAgentStorage } from "./internal/run-agent.ts";
import { findPlace, getJobFacts } from "./internal/state.ts";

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
