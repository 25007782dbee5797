import type { Hex } from "@quorate/core/internal";
import type { Statement } from "@quorate/proofs/internal";
import type { DemoClock } from "../demo/demo-clock.ts";
import type { QueryActors } from "./actors.ts";
import type { QueryOutcome, QueryScenario } from "./scenarios.ts";
import type { QueryServices } from "./services.ts";

/** A scenario's query, and what the chain shows of it. */
export type ObservedQuery = {
  readonly scenario: QueryScenario;
  readonly statement: Statement;
  readonly queryId: Hex;
  /** The answer key, for the leak search. */
  readonly secret: bigint;
  readonly outcome: QueryOutcome;
  readonly answer: boolean | null;
  readonly ask?: MinedTransaction;
  readonly settled?: MinedTransaction;
  readonly proveMs?: number;
  /** The transactions that showed the answer to a contract. */
  readonly desk?: readonly Hex[] | undefined;
};

/** A mined transaction as everyone sees it. */
export type MinedTransaction = {
  readonly hash: Hex;
  readonly gas: number;
  readonly input: Hex;
  /** Each log's topics and data length. */
  readonly shape: string;
};

/** The environment that the query scenarios run in. */
export type ScenarioEnvironment = QueryServices & QueryActors & { readonly clock: DemoClock };
