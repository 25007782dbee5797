import { decodeMarketLog, jobEventOf, type MarketEvent } from "@quorate/chain/internal";
import { foldJobEvent, type JobEvent, type JobFacts } from "@quorate/core/internal";
import { decodeQueryMarketLog, type QueryMarketEvent } from "@quorate/sdk/internal/actions";
import { type Address, type Hex, isAddressEqual } from "viem";
import type { StoredLog } from "../data/log.ts";

/** A job with where its events came from. */
export type MarketJob = {
  readonly facts: JobFacts;
  /** Transaction that opened it. */
  readonly openedIn: Hex;
  /** Transaction that settled it. */
  readonly settledIn?: Hex;
  readonly openedAtBlock: number;
  /** What happened, in the order of the chain. */
  readonly events: readonly JobMoment[];
};

/** Where a log is on chain. */
export type Position = {
  /** Unix s. */
  readonly at: number;
  readonly block: number;
  readonly logIndex: number;
  readonly transaction: Hex;
};

/** One event of a job. */
export type JobMoment = Position & { readonly event: JobEvent };

/** A deposit, a withdrawal, or a change of a provider's quarantined bonds. */
export type Movement = Position & {
  readonly kind: "deposited" | "withdrawn" | "quarantined" | "claimed" | "burnt";
  readonly account: Address;
  readonly token: Address;
  /** Base units. */
  readonly amount: bigint;
  /** The wallet that a deposit came from, or a withdrawal went to. */
  readonly wallet?: Address;
};

/** A question on chain. */
export type MarketQuestion = {
  readonly id: Hex;
  readonly asker: Address;
  readonly provider: Address;
  readonly quote: Extract<QueryMarketEvent, { name: "QuestionAsked" }>["args"]["quote"];
  /** Unix s. */
  readonly deadline: number;
  /** Unix s. */
  readonly askedAt: number;
  readonly askedIn: Hex;
  readonly asked: Position;
  readonly end?: Position & { readonly kind: "answered" | "expired" };
};

/** A dataset that a data provider registered. */
export type MarketDataset = {
  readonly dataset: Hex;
  readonly provider: Address;
  readonly definition: Hex;
  /** Unix s. */
  readonly registeredAt: number;
};

/** Probation of a provider, as its events tell. */
export type Probation = {
  readonly provider: Address;
  readonly jobId: Hex;
  /** Unix s. */
  readonly beganAt: number;
  readonly ended?: { readonly at: number; readonly well: boolean };
};

/** Everything that the logs of both markets say, up to one block. */
export type MarketModel = {
  /** In the order of opening. */
  readonly jobs: ReadonlyMap<Hex, MarketJob>;
  readonly movements: readonly Movement[];
  readonly questions: ReadonlyMap<Hex, MarketQuestion>;
  readonly datasets: ReadonlyMap<Hex, MarketDataset>;
  readonly probations: readonly Probation[];
};

/** The model before the first log. */
export const emptyModel: MarketModel = {
  jobs: new Map(),
  movements: [],
  questions: new Map(),
  datasets: new Map(),
  probations: [],
};

/** Contracts whose logs are folded. */
export type Markets = { readonly market: Address; readonly queryMarket?: Address | undefined };

/** Folds logs into the model, in the order of the chain, each once. */
export function foldLogs(model: MarketModel, logs: readonly StoredLog[], markets: Markets): MarketModel {
  if (logs.length === 0) return model;
  const next = {
    jobs: new Map(model.jobs),
    movements: [...model.movements],
    questions: new Map(model.questions),
    datasets: new Map(model.datasets),
    probations: [...model.probations],
  };
  for (const log of logs) {
    if (isAddressEqual(log.address, markets.market)) {
      const event = decodeMarketLog(log);
      if (event !== undefined) foldJobs(next, event, log);
    } else if (markets.queryMarket !== undefined && isAddressEqual(log.address, markets.queryMarket)) {
      const event = decodeQueryMarketLog(log);
      if (event !== undefined) foldQuestions(next, event, log);
    }
  }
  return next;
}

type Draft = {
  readonly jobs: Map<Hex, MarketJob>;
  readonly movements: Movement[];
  readonly questions: Map<Hex, MarketQuestion>;
  readonly datasets: Map<Hex, MarketDataset>;
  readonly probations: Probation[];
};

function foldJobs(draft: Draft, event: MarketEvent, log: StoredLog): void {
  const { name } = event;
  const job = jobEventOf(event, log.timestamp);
  if (job !== undefined) {
    const before = draft.jobs.get(job.args.jobId);
    // Opened before the first block of the index: its later events cannot be understood.
    if (before === undefined && name !== "JobOpened") return;
    // Its settlement was in a gap.
    if (name === "CallbackCalled" && before?.facts.settled === undefined) return;
    const settledIn = name === "JobSettled" ? log.transactionHash : before?.settledIn;
    draft.jobs.set(job.args.jobId, {
      facts: foldJobEvent(before?.facts, job),
      openedIn: before?.openedIn ?? log.transactionHash,
      openedAtBlock: before?.openedAtBlock ?? log.blockNumber,
      ...(settledIn && { settledIn }),
      events: [...(before?.events ?? []), { ...locate(log), event: job }],
    });
    return;
  }
  switch (event.name) {
    case "Deposited":
    case "Withdrawn":
      draft.movements.push(toTransfer(event, log));
      return;
    case "BondQuarantined":
    case "QuarantineClaimed": {
      const { provider: account, token, amount } = event.args;
      const ending = event.name !== "BondQuarantined" && event.args.burnt ? "burnt" : "claimed";
      const kind = event.name === "BondQuarantined" ? "quarantined" : ending;
      draft.movements.push({ ...locate(log), kind, account, token, amount });
      return;
    }
    case "ProbationBegan":
      draft.probations.push({
        provider: event.args.provider,
        jobId: event.args.jobId,
        beganAt: log.timestamp,
      });
      return;
    case "ProbationEnded": {
      const { provider, well } = event.args;
      const index = draft.probations.findLastIndex(
        (probation) => probation.ended === undefined && isAddressEqual(probation.provider, provider),
      );
      const open = draft.probations[index];
      if (open !== undefined) draft.probations[index] = { ...open, ended: { at: log.timestamp, well } };
      return;
    }
    default:
      return;
  }
}

function locate({ timestamp, blockNumber, logIndex, transactionHash }: StoredLog): Position {
  return { at: timestamp, block: blockNumber, logIndex, transaction: transactionHash };
}

function toTransfer(
  event: Extract<MarketEvent | QueryMarketEvent, { name: "Deposited" | "Withdrawn" }>,
  log: StoredLog,
): Movement {
  const { account, token, amount } = event.args;
  const transfer = { ...locate(log), account, token, amount };
  return event.name === "Deposited"
    ? { ...transfer, kind: "deposited", wallet: event.args.payer }
    : { ...transfer, kind: "withdrawn", wallet: event.args.to };
}

function foldQuestions(draft: Draft, event: QueryMarketEvent, log: StoredLog): void {
  switch (event.name) {
    case "Deposited":
    case "Withdrawn":
      draft.movements.push(toTransfer(event, log));
      return;
    case "QuestionAsked": {
      const { id, asker, provider, quote, deadline } = event.args;
      draft.questions.set(id, {
        id,
        asker,
        provider,
        quote,
        deadline: Number(deadline),
        askedAt: log.timestamp,
        askedIn: log.transactionHash,
        asked: locate(log),
      });
      return;
    }
    case "QuestionAnswered":
    case "QuestionExpired": {
      const question = draft.questions.get(event.args.id);
      if (question === undefined) return;
      const kind = event.name === "QuestionAnswered" ? "answered" : "expired";
      draft.questions.set(question.id, { ...question, end: { ...locate(log), kind } });
      return;
    }
    case "DatasetRegistered": {
      const { dataset, provider, definition } = event.args;
      draft.datasets.set(dataset, { dataset, provider, definition, registeredAt: log.timestamp });
      return;
    }
    default:
      return;
  }
}
