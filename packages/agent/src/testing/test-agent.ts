import assert from "node:assert/strict";
import { type Hex, Outcome } from "@quorate/core/internal";
import { testHash } from "@quorate/testkit";
import type { JournalEntry } from "../internal/journal/journal-entry.ts";
import { type Message, reduce, replay } from "../internal/journal/reduce.ts";
import { type AgentState, emptyState, type Horizons } from "../internal/journal/state.ts";
import type { Effect } from "../internal/planning/effect.ts";
import { type EventDraft, World } from "./world.ts";

/** Confirmations that the test agent waits for. */
export const CONFIRMATIONS = 2;
/** The test agent's finality depth. */
export const FINALITY = 4;

/** An agent without I/O: its state, its journal and simulated effects. */
export class TestAgent {
  readonly world: World;
  state: AgentState = emptyState;
  journal: JournalEntry[] = [];
  effects: readonly Effect[] = [];
  /** The vote guard's content, which survives restarts. */
  fixed: { resultHash: Hex; commitment: Hex } | undefined;
  /** Simulates an endpoint that is offline or reports another chain as final. */
  fault: "away" | "contradicts" | undefined;

  constructor(world: World) {
    this.world = world;
  }

  send(message: Message): void {
    ({ state: this.state, effects: this.effects } = reduce(this.state, message, this.world.settings));
  }

  record(entry: JournalEntry): void {
    this.journal.push(entry);
    this.send({ type: "journaled", entry });
  }

  horizons(): Horizons {
    const { blocks } = this.world;
    const ref = (depth: number) => blocks[blocks.length - 1 - depth];
    const [head, confirmed, final] = [ref(0), ref(CONFIRMATIONS), ref(FINALITY)];
    assert(head !== undefined);
    return {
      head,
      ...(confirmed && { confirmed }),
      ...(final && this.fault !== "contradicts" && { deep: final }),
      ...(final && this.fault === undefined && { final }),
    };
  }

  mine(events: readonly EventDraft[] = [], timestamp?: number): void {
    for (const entry of this.world.mine(events, timestamp)) this.record(entry);
    this.send({ type: "chain", horizons: this.horizons() });
  }

  /** Mines empty blocks on top of the earlier events. */
  bury(depth: number = FINALITY): void {
    for (let count = 0; count < depth; count++) this.mine();
  }

  restart(): void {
    this.state = replay(this.journal);
    this.send({ type: "chain", horizons: this.horizons() });
  }

  vote(resultHash: Hex = testHash(0xa), outcome: Outcome = Outcome.Ok): void {
    this.fixed ??= { resultHash, commitment: this.world.commitmentOf(this.world.own, resultHash) };
    const { jobId, now } = this.world;
    this.record({ kind: "vote-fixed", jobId, at: now, outcome, ...this.fixed });
  }

  types(): string[] {
    return this.effects.map((effect) => (effect.type === "transact" ? `transact/${effect.duty}` : effect.type)).sort();
  }

  find<T extends Effect["type"]>(type: T): Extract<Effect, { type: T }> | undefined {
    return this.effects.find((effect): effect is Extract<Effect, { type: T }> => effect.type === type);
  }

  transaction(duty: string): Extract<Effect, { type: "transact" }> | undefined {
    return this.effects.find(
      (effect): effect is Extract<Effect, { type: "transact" }> => effect.type === "transact" && effect.duty === duty,
    );
  }
}

/** An agent with a seat on an accepted panel. */
export function seated(world: World = new World()): TestAgent {
  const subject = new TestAgent(world);
  subject.record(world.offerFixed());
  subject.record({ kind: "offer-published", jobId: world.jobId, at: world.now });
  subject.mine([world.opened()]);
  subject.bury(CONFIRMATIONS);
  subject.record({ kind: "panel-judged", jobId: world.jobId, at: world.now, stays: true, reasons: [] });
  return subject;
}
