// In the default source, one person may be on file as several subjects: their references were registered one by one, or
// imported before their ID details were. Their jobs only add up under one of them.
import { isSamePerson } from "../storage/subjects.ts";
import type { Job } from "./career.ts";
import type { Run } from "./findings.ts";
import { isDefault } from "./names.ts";
import type { Person } from "./people.ts";

/** Moves such jobs together if the file is to be added up, and otherwise notes their people. */
export async function joinContracts(run: Run): Promise<void> {
  const { people, files, now, noted } = run;
  const isOwn = (job: Job): boolean => job.endsAt >= now && files.some(({ source }) => source === job.source);
  const isListed = (job: Job): boolean => isOwn(job) && run.isListed(job.number);

  for (const group of people.listSharedIdentities()) {
    const listed = group.filter(({ jobs }) => jobs.some(isListed));
    const holder = listed.find(({ subject }) => subject.keys !== undefined) ?? listed[0];
    if (holder === undefined) continue;

    for (const person of run.addUp ? listed : [])
      if (person !== holder && isSamePerson(person.subject, holder.subject)) moveJobs(run, person, holder);

    const holders = group.map(({ jobs }) => jobs.filter(isOwn)).filter(({ length }) => length > 0);
    if (holders.length > 1) noted.several.add([...new Set(holders.flat().map(({ number }) => number))].join(" + "));
    await run.input.pacer.pause();
  }
}

function moveJobs({ people }: Run, from: Person, to: Person): void {
  to.jobs = [...to.jobs, ...from.jobs.filter(({ source }) => isDefault(source))];
  from.jobs = from.jobs.filter(({ source }) => !isDefault(source));
  people.writeTogether([from, to]);
}
