// What an import's rows show about the file as a whole, for its guards and its report. Nothing here changes a job.
import type { IdentityDocument } from "@quorate/proofs/internal";
import type { Import } from "../import/report.ts";
import { type Job, listConflicts, sharesAttribute } from "./career.ts";
import { type Evidence, getPayFactor } from "./guards.ts";
import { hasValueFrom, isLasting, type SourceFile } from "./jobs.ts";
import type { Matching } from "./match.ts";
import { isDefault, toReference } from "./names.ts";
import type { Person } from "./people.ts";
import type { Tally } from "./tally.ts";

/** One import's state. */
export type Run = Matching &
  Tally & {
    readonly input: Import;
    /** One for a named source, or one for each mapped part of the default source. */
    readonly files: readonly SourceFile[];
    /** Whether the dataset has named sources, if this is the default one, or the other way round. */
    readonly hasOtherKind: boolean;
    readonly evidence: Evidence;
    /** The current numbers in this file, how many of them were known, and how many have a value for today or later. */
    readonly jobs: { current: number; staying: number; withValue: number };
    /** The references in the default source whose rows take a value away, although they haven't left. */
    readonly emptied: string[];
    /** The people whose rows were taken, each with the last of those references. */
    readonly taken: Map<Person, string>;
  };

/** A number's job in one of the file's sources or parts, before and after its rows. */
export type Listing = { readonly earlier: Job | undefined; readonly job: Job; readonly isBlank: boolean };

/** Counts the named sources in which a new row's person has the same number. */
export function countTwins(run: Run, number: string, papers: IdentityDocument | undefined): void {
  const { people, source, now, evidence } = run;
  if (papers === undefined || isDefault(source)) return;

  for (const job of people.byIdentity(papers).flatMap(({ jobs }) => jobs))
    if (job.source !== source && !isDefault(job.source) && job.number === number && isLasting(job, now))
      addTwin(evidence, job.source);
}

/** Counts a number on file whose rows have another person's ID details. */
export function countMismatch({ evidence }: Run): void {
  evidence.known += 1;
  evidence.mismatched += 1;
}

/** Counts one number's jobs. */
export function countJobs(run: Run, person: Person, listings: readonly Listing[]): void {
  const { jobs, source, now } = run;
  const reference = toReference((listings[0] as Listing).job);
  const current = listings.filter(({ job }) => job.endsAt >= now);
  const isEmptied = ({ earlier, job, isBlank }: Listing): boolean =>
    isBlank && earlier !== undefined && hasValueFrom(earlier, now) && !hasValueFrom(job, now);
  // A migrated job ends with its values, which is no departure.
  const hasReturned = ({ earlier }: Listing): boolean =>
    earlier !== undefined && earlier.endsAt < now && !hasValueFrom(earlier, earlier.endsAt);

  run.taken.set(person, reference);
  if (current.length > 0) jobs.current += 1;
  if (current.some(hasReturned)) run.noted.returned.add(reference);
  if (listings.some(({ job }) => hasValueFrom(job, now))) jobs.withValue += 1;
  if (isDefault(source) && current.some(isEmptied)) run.emptied.push(reference);
  else if (current.some(({ earlier }) => earlier !== undefined)) jobs.staying += 1;

  if (listings.some(({ earlier }) => earlier !== undefined && isLasting(earlier, now)))
    comparePay(run, reference, listings);
  if (run.hasOtherKind && !person.isNew && current.length > 0) noteOtherKind(run, person, reference, current);
}

function comparePay(run: Run, reference: string, listings: readonly Listing[]): void {
  const { evidence, source, now, input } = run;
  evidence.known += 1;
  // A source's name says whose file it is.
  if (!isDefault(source)) return;

  const factors = listings.flatMap(
    ({ earlier, job }) => (earlier && getPayFactor(input.dataset.definition, earlier, job, now)) ?? [],
  );
  if (factors.length === 0) return;

  evidence.factors.push(Math.max(...factors));
  if (run.addUp && input.mapping.lists === "changes") run.noted.replaced.add(reference);
}

/** Notes someone who is now in both the default source and a named one. */
function noteOtherKind(run: Run, person: Person, reference: string, listings: readonly Listing[]): void {
  const { people, source, now } = run;
  const { papers } = (listings[0] as Listing).job;
  const group = new Set([person, ...(papers ? people.byIdentity(papers) : people.listGroup(person))]);
  const isRival = (other: Job): boolean =>
    isDefault(other.source) !== isDefault(source) &&
    other.endsAt >= now &&
    listings.some(({ job }) => sharesAttribute(job, other));

  const [rival] = [...group].flatMap(({ jobs }) => jobs.filter(isRival));
  if (rival === undefined) return;

  run.noted.unsourced.add(reference);
  if (isDefault(source)) addTwin(run.evidence, rival.source);
}

function addTwin({ twins }: Evidence, source: string): void {
  twins.set(source, (twins.get(source) ?? 0) + 1);
}

/** Notes the people whose jobs can't be added up, once the file has changed all of them. */
export async function noteConflicts({ input, taken, noted, now }: Run): Promise<void> {
  for (const [person, reference] of taken) {
    if (listConflicts(input.dataset.definition, person, now).length > 0) noted.conflicting.add(reference);
    if (input.pacer.isDue()) await input.pacer.pause();
  }
}
