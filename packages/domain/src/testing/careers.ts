// Jobs and records as plain values, for tests that need no database. Times are in Unix seconds.
import { type DatasetDefinition, NO_END, type ScorecardDefinition, schemaOf } from "@quorate/proofs/internal";
import type { Dataset } from "../internal/context.ts";
import type { Job } from "../internal/sources/career.ts";
import type { RecordBody, StoredRecord } from "../internal/storage/records.ts";
import { getPapers } from "./payroll-service.ts";
import { incomeTopic, payroll } from "./world.ts";

/** The test dataset's definition, if it also answers about the past. */
export const payrollHistory: DatasetDefinition = { ...payroll, history: true };

/** A state's first dataset. */
export function createDataset(definition: DatasetDefinition = payroll): Dataset {
  return { id: 1, dataset: "0x01", definition };
}

/** An income, in base units. */
export function createPay(amount: number | bigint, validFrom = 0, validUntil: number = NO_END): RecordBody {
  return { topic: incomeTopic, values: [BigInt(amount)], validFrom, validUntil, budget: 20 };
}

/** A credit scorecard. */
export function createScore(validFrom = 0, validUntil: number = NO_END): RecordBody {
  const topic = schemaOf(payroll.scorecards[0] as ScorecardDefinition);
  return { topic, values: [1n, 2n], validFrom, validUntil, budget: 20 };
}

/** A job that has always paid 100, with a reference such as `a/1`, or `:0/1` in the default source. */
export function createJob(reference: string, changes: Partial<Job> = {}): Job {
  const [source = "", number = ""] = reference.split("/");
  const dates = { startsAt: 0, endsAt: NO_END, since: 0, through: 0, listedAt: 0 };
  return {
    source,
    number,
    papers: getPapers(1),
    attributes: ["income"],
    values: [createPay(100)],
    ...dates,
    ...changes,
  };
}

/** A subject's stored record. */
export function createRecord(subjectId: number, body: RecordBody, changes: Partial<StoredRecord> = {}): StoredRecord {
  const unplaced = { leaf: undefined, slot: undefined, placed: undefined };
  return { id: 1, datasetId: 1, subjectId, body, ...unplaced, confirmedAt: 0, ...changes };
}
