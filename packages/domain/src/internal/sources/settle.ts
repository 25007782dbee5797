import { inTransaction } from "@quorate/chain/internal/sqlite";
import { FatalError, systemClock, unixSeconds } from "@quorate/core/internal";
import { NO_END } from "@quorate/proofs/internal";
import { findDataset, readDatasets } from "../context.ts";
import { getToday } from "../import/cells.ts";
import { createChangeWriter } from "../import/changes.ts";
import { normalizeReferences } from "../import/report.ts";
import { listSources } from "../storage/sources.ts";
import type { State } from "../storage/state.ts";
import type { Job } from "./career.ts";
import { openHoldStores, readHolds, toWithheld, type Withheld } from "./holds.ts";
import { endJob, isLasting } from "./jobs.ts";
import { isDefault, toReference } from "./names.ts";
import { openPeople, type People, type Person, replaceJob } from "./people.ts";

/** What the operator knows about some jobs. */
export type SettleCommand = {
  /** ID or name. Optional if there is only one dataset. */
  readonly dataset?: string | undefined;
  /** Such as `acme/17`, or `17` in the default source. */
  readonly references: readonly string[];
  /** `current` says that the jobs last today, with the values on file. */
  readonly as: "current" | "ended";
};

/**
 * Settles jobs in an open state, all or none.
 *
 * @returns Why any of their people still get no answers.
 * @throws FatalError `SUBJECT_UNKNOWN`
 */
export function applySettlement(state: State, command: SettleCommand, maxAgeS?: number): readonly Withheld[] {
  const datasets = readDatasets(state.db);
  const dataset = findDataset(datasets, command.dataset);
  const [now, today] = [unixSeconds(systemClock), getToday()];
  const people = openPeople(state, dataset);
  const sources = listSources(state, dataset.id).map(({ name }) => name);

  /** Changes the current jobs with a reference, and returns their people. */
  const change = (reference: string, update: (job: Job) => Job): readonly Person[] =>
    people.listHolders(reference).filter((person) => {
      const jobs = person.jobs.filter((job) => toReference(job) === reference && isLasting(job, now));
      for (const job of jobs) replaceJob(person, job, update(job));
      return jobs.length > 0;
    });
  const confirm = (reference: string): readonly Person[] =>
    change(reference, (job) => ({ ...job, since: Math.min(job.since, today), through: today, listedAt: today }));
  const end = (reference: string): readonly Person[] => [
    ...change(reference, (job) => ({ ...endJob(dataset.definition, job, today, now), settledAt: today })),
    ...dropDoubts(people, sources, reference),
  ];

  const settled = new Set(
    [...normalizeReferences(command.references)].flatMap((reference) => {
      const affected = command.as === "current" ? confirm(reference) : end(reference);
      if (affected.length === 0) throw unknown(`"${reference}" isn't a current job`);
      return affected;
    }),
  );

  const write = createChangeWriter(state, datasets, dataset, now);
  inTransaction(state.db, () => {
    for (const change of [...people.listChanges()].flat()) write(change);
  });

  const stores = openHoldStores(state);
  return [...settled].flatMap(({ subject }) =>
    readHolds(stores, dataset, subject, { asOf: now, now, maxAgeS }).slice(0, 1).map(toWithheld),
  );
}

function dropDoubts(people: People, sources: readonly string[], reference: string): readonly Person[] {
  const doubted = sources
    .filter((source) => isDefault(source) || reference.startsWith(`${source}/`))
    .flatMap((source) => [...people.listMembers(source, NO_END)])
    .filter(({ doubts }) => doubts.some((doubt) => toReference(doubt) === reference));
  for (const person of doubted) person.doubts = person.doubts.filter((doubt) => toReference(doubt) !== reference);
  return doubted;
}

function unknown(why: string): FatalError {
  return new FatalError("SUBJECT_UNKNOWN", `${why}, so nothing was changed. Use a reference as status shows it.`, {
    docsPath: "operate/import.md#people-without-answers",
  });
}
