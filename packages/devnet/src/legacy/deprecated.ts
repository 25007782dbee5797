import { runScenarios, type ScenariosSummary } from "../demo/run-scenarios.ts";
import { type Fault, type Scenario, scenarios } from "../demo/scenarios.ts";
import type { RequesterEventQueue } from "../event-queue.ts";
import { getMoneyFlow } from "../observer.ts";

/** @deprecated Use {@link getMoneyFlow}. */
export const moneyOf: typeof getMoneyFlow = getMoneyFlow;
/** @deprecated Use {@link runScenarios}. */
export const runStories: typeof runScenarios = runScenarios;
/** @deprecated Use {@link scenarios}. */
export const stories: typeof scenarios = scenarios;
/** @deprecated Use {@link Scenario}. */
export type Story = Scenario;
/** @deprecated Use {@link ScenariosSummary}. */
export type StoriesSummary = ScenariosSummary;
/** @deprecated Use {@link Fault}. */
export type Mishap = Fault;
/** @deprecated Use {@link RequesterEventQueue}. */
export type RequesterTells = RequesterEventQueue;
