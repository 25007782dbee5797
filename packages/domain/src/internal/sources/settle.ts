import { inTransaction } from "@quorate/chain/internal/sqlite";
import { FatalError, systemClock, unixSeconds } from "@quorate/core/internal";
import { NO_END } from "@quorate/proofs/internal";
import { findDataset, readDatasets } from "../context.ts";
import { getToday } from "../import/cells.ts";
import { createChangeWriter } from "../import/changes.ts";
import { normalizeReferences } from "../import/report.ts";
import type { State } from "../storage/state.ts";
import { toReference } from "./career.ts";
import { openHoldStores, readHolds, toWithheld, type Withheld } from "./holds.ts";
import { endJob, isLasting } from "./jobs.ts";
import { findJob, type Holding } from "./match.ts";
import { openPeople, type People, type Person, replaceJob } from "./people.ts";

/** What the operator knows about some jobs. */
export type SettleCommand = {
  /** ID or name. Optional if there is only one dataset. */
  readonly dataset?: string | undefined;
  /** Such as `acme/17`. To end records without a source, their own reference. */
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
  const people = openPeople(state, dataset, now);

  const confirm = (reference: string): readonly Person[] => {
    const found = findLastingJob(people, reference, now);
    if (found === undefined) throw unknown(`"${reference}" isn't a current job in a source`);

    replaceJob(found.person, found.job, {
      ...found.job,
      since: Math.min(found.job.since, today),
      through: today,
      listedAt: today,
    });
    return [found.person];
  };
  const end = (reference: string): readonly Person[] => {
    const found = findLastingJob(people, reference, now);
    if (found)
      replaceJob(found.person, found.job, { ...endJob(dataset.definition, found.job, today, now), settledAt: today });

    const affected = [...(found ? [found.person] : []), ...dropDoubts(people, reference)];
    if (affected.length > 0) return affected;

    const person = people.byOwnReference(reference);
    if (person && people.endUnsourced(person, () => true).length > 0) return [person];
    throw unknown(`"${reference}" has no current job or record`);
  };
  const settled = new Set(
    [...normalizeReferences(command.references)].flatMap(command.as === "current" ? confirm : end),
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

function findLastingJob(people: People, reference: string, now: number): Holding | undefined {
  const [source = "", ...number] = reference.split("/");
  const found = findJob(people, source, number.join("/"));
  return found && isLasting(found.job, now) ? found : undefined;
}

function dropDoubts(people: People, reference: string): readonly Person[] {
  const [source = ""] = reference.split("/");
  const doubted = [...people.listMembers(source, NO_END)].filter(({ doubts }) =>
    doubts.some((doubt) => toReference(doubt) === reference),
  );
  for (const person of doubted) person.doubts = person.doubts.filter((doubt) => toReference(doubt) !== reference);
  return doubted;
}

function unknown(why: string): FatalError {
  return new FatalError("SUBJECT_UNKNOWN", `${why}, so nothing was changed. Use a reference as status shows it.`, {
    docsPath: "operate/sources.md#people-without-answers",
  });
}
