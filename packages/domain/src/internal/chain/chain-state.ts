import type { Batch } from "@quorate/chain/internal";
import { inTransaction } from "@quorate/chain/internal/sqlite";
import { type Address, type Hex, type Logger, QuestionStatus, silentLogger } from "@quorate/core/internal";
import { decodeState, encodeState } from "@quorate/service/internal";
import type { Dataset } from "../context.ts";
import type { Publications } from "../storage/publications.ts";
import type { Questions } from "../storage/questions.ts";
import type { State } from "../storage/state.ts";
import { type DomainEvent, decodeDomainEvent, type QuestionState, type RootState } from "./chain-reader.ts";

/** What contract state showed after a gap. */
export type StateCheck = {
  readonly name: "StateChecked";
  readonly questions: readonly (QuestionState & { readonly id: Hex })[];
  readonly roots: readonly (RootState & { readonly dataset: Hex; readonly root: bigint })[];
};

/** A check waits among the events, as the last one of its block. */
const CHECK_INDEX = 2 ** 31;

/**
 * The finalized chain state. Events wait in the database until their block is final, because an answer to a question
 * that is reorged out would be unpaid.
 */
export type ChainState = {
  /** Applies a follower batch. Call it inside the follower's transaction. */
  take(batch: Batch): void;
  /** Stores a check, in place of any that isn't final yet. It takes effect when its block is. */
  addCheck(block: number, check: StateCheck): void;
  /** The newest final block's timestamp in Unix seconds, or 0 before the first. */
  finalTime(): number;
  /** The newest block's timestamp in Unix seconds, or 0 before the first. */
  headTime(): number;
  /** How many seconds a block takes to get this many confirmations. */
  finalityS(confirmations: number): number;
  /** Number of the newest final block; -1 before the first batch of this run. */
  finalBlock(): number;
};

/** Creates a {@link ChainState}. */
export function createChainState(ports: {
  readonly state: State;
  readonly provider: Address;
  readonly datasets: readonly Dataset[];
  readonly publications: Publications;
  readonly questions: Questions;
  readonly logger?: Logger;
}): ChainState {
  const { provider, datasets, publications, questions, logger = silentLogger } = ports;
  const { db } = ports.state;
  // A check is stored before its block is read, and a rollback of earlier blocks doesn't concern it.
  const dropEvents = db.prepare(
    "DELETE FROM chain_event WHERE block > ? AND block <= (SELECT max(number) FROM chain_block)",
  );
  const dropChecks = db.prepare(`DELETE FROM chain_event WHERE log_index = ${CHECK_INDEX}`);
  const waitingCheck = db.prepare(`SELECT 1 FROM chain_event WHERE log_index = ${CHECK_INDEX} AND block > ?`);
  const dropBlocks = db.prepare("DELETE FROM chain_block WHERE number > ?");
  const addEvent = db.prepare("INSERT OR REPLACE INTO chain_event VALUES (?, ?, ?)");
  const addBlock = db.prepare("INSERT OR REPLACE INTO chain_block VALUES (?, ?)");
  const finalEvents = db.prepare("SELECT body FROM chain_event WHERE block <= ? ORDER BY block, log_index");
  const newestFinal = db.prepare("SELECT timestamp FROM chain_block WHERE number <= ? ORDER BY number DESC LIMIT 1");
  const forgetEvents = db.prepare("DELETE FROM chain_event WHERE block <= ?");
  const forgetBlocks = db.prepare("DELETE FROM chain_block WHERE number <= ?");
  const waiting = db.prepare("SELECT count(*) AS blocks, max(timestamp) AS newest FROM chain_block");
  const setTime = db.prepare(
    "INSERT INTO meta (name, value) VALUES ('final-time', ?) ON CONFLICT (name) DO UPDATE SET value = excluded.value",
  );
  const stored = db.prepare("SELECT value FROM meta WHERE name = 'final-time'").get()?.value as Uint8Array | undefined;
  let finalTime = stored === undefined ? 0 : Number(Buffer.from(stored).toString());
  let headTime = (waiting.get()?.newest as number | null) ?? finalTime;
  let finalBlock = -1;

  const idOf = (dataset: Hex): number | undefined => datasets.find((candidate) => candidate.dataset === dataset)?.id;

  const applyCheck = (check: StateCheck, now: number): void => {
    for (const { dataset, root, ...state } of check.roots) {
      const datasetId = idOf(dataset);
      if (datasetId !== undefined) publications.checked(datasetId, root, state);
    }

    for (const { id, status, deadline } of check.questions) {
      const question = questions.byQuoteId(id);
      if (status === QuestionStatus.Answered) apply({ name: "QuestionAnswered", id }, now);
      else if (status === QuestionStatus.Expired) apply({ name: "QuestionExpired", id }, now);
      else if (status === QuestionStatus.Pending && question?.phase === "quoted")
        questions.asked(question, deadline, deadline - question.quote.window);
    }
  };

  const apply = (event: DomainEvent, at: number): void => {
    switch (event.name) {
      case "RootPublished":
      case "RootRevoked": {
        const datasetId = idOf(event.dataset);
        if (datasetId === undefined) return;
        if (event.name === "RootPublished") publications.published(datasetId, event.root, at);
        else publications.revoked(datasetId, event.root);
        return;
      }
      case "QuestionAsked": {
        const question = questions.byQuoteId(event.id);
        // Another of the provider's agents quoted it, or a backup was restored. Only the agent that quoted can answer.
        if (question === undefined) logger.error("question_unknown", { id: event.id, deadline: event.deadline });
        else if (question.phase === "quoted") questions.asked(question, event.deadline, at);
        else logger.error("question_unexpected", { id: event.id, phase: question.phase });
        return;
      }
      case "QuestionAnswered":
      case "QuestionExpired": {
        const question = questions.byQuoteId(event.id);
        if (question === undefined || question.phase === "answered" || question.phase === "expired") return;
        const phase = event.name === "QuestionAnswered" ? "answered" : "expired";
        // A late transaction may have exposed the nullifier, so the index is only released if there was none.
        questions.end(question, phase, at, phase === "expired" && question.proof === undefined);
        logger.info("question_ended", { id: event.id, phase });
        return;
      }
      default:
        event satisfies never;
    }
  };

  return {
    take({ rollback, blocks, head, finalTo }) {
      if (rollback !== undefined) {
        dropEvents.run(rollback.toBlock);
        dropBlocks.run(rollback.toBlock);
      }

      for (const { number, timestamp, logs } of blocks) {
        addBlock.run(number, timestamp);
        for (const log of logs) {
          const event = decodeDomainEvent(log, provider);
          if (event !== undefined) addEvent.run(number, log.logIndex, encodeState({ event, at: timestamp }));
        }
      }
      headTime = Math.max(headTime, head.timestamp);
      finalBlock = finalTo;

      for (const row of finalEvents.all(finalTo)) {
        const { event, at } = decodeState(row.body as string) as { event: DomainEvent | StateCheck; at: number };
        if (event.name === "StateChecked") applyCheck(event, headTime);
        else apply(event, at);
      }

      const newest = newestFinal.get(finalTo)?.timestamp as number | undefined;
      if (newest !== undefined && newest > finalTime) {
        finalTime = newest;
        setTime.run(Buffer.from(String(newest)));
        // A timely `ask` would be in a final block by now, unless it was in a gap.
        const lapsed = waitingCheck.get(finalTo) === undefined ? questions.quotedBefore(newest) : [];
        for (const question of lapsed) questions.end(question, "lapsed", newest, true);
      }

      forgetEvents.run(finalTo);
      forgetBlocks.run(finalTo);
    },
    addCheck(block, check) {
      inTransaction(db, () => {
        dropChecks.run();
        addEvent.run(block, CHECK_INDEX, encodeState({ event: check, at: 0 }));
      });
    },
    finalTime: () => finalTime,
    headTime: () => headTime,
    finalityS(confirmations) {
      const { blocks } = waiting.get() as { blocks: number };
      // Before a restart, fewer confirmations may have been required, so that final block proves too little.
      const missing = blocks === 0 ? 1 : Math.max(1, confirmations / blocks);
      return Math.ceil((headTime - finalTime) * missing);
    },
    finalBlock: () => finalBlock,
  };
}
