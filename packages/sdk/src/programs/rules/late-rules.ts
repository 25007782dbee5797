// What a job may add to an announcement. Ballots that nobody foresaw must not stop a count, and the organizer must not
// steer it unseen. So these additions still match the announcement, and the verdict judges each of them.
import type { BallotRules, NewColumn, TableChoices } from "../tables/record.ts";

/** Takes some of a job's choices back. */
export type Revert = (choices: TableChoices) => TableChoices;

/** Lists the ways in which an announcement can have fewer rules than a job, beginning with none. */
export function listReverts(choices: TableChoices, toLink: Revert | undefined): readonly Revert[] {
  const without = (name: keyof TableChoices): readonly Revert[] =>
    choices[name] === undefined ? [] : [(each) => ({ ...each, [name]: undefined })];
  // A hash doesn't show its rules, so it has either all of a job's spellings or none.
  const steps = [...(toLink ? [toLink] : [...without("spellings"), ...without("exemptIds")]), ...without("encoding")];

  const reverts: Revert[] = [(each) => each];
  for (const step of steps) {
    for (const earlier of [...reverts]) reverts.push((each) => step(earlier(each)));
  }
  return reverts;
}

/** Takes back what a job adds to its link, or another encoding. Any other rule that it drops or changes stays, and so doesn't match. */
export function revertToLink(linked: TableChoices, newColumns: readonly NewColumn[] | undefined): Revert {
  const isKnown = (name: string): boolean =>
    linked.ignore?.includes(name) === true || newColumns?.some(({ column }) => column === name) === true;

  return (choices) => {
    const dropped = listAddedRules(linked, choices);
    return {
      ...choices,
      ...(choices.encoding !== undefined && linked.encoding !== undefined && { encoding: linked.encoding }),
      ...(dropped.spellings.length === 0 && { spellings: linked.spellings }),
      ...(dropped.exemptIds.length === 0 && { exemptIds: linked.exemptIds }),
      ...(newColumns !== undefined && (choices.ignore ?? []).every(isKnown) && { ignore: linked.ignore ?? [] }),
    };
  };
}

/** A text on ballots, and what it's read as. */
export type Spelling = { readonly text: string; readonly meaning: string };

/** Lists the spellings and exempt IDs that `rules` has, and `others` lacks. */
export function listAddedRules(
  rules: BallotRules,
  others: BallotRules,
): { readonly spellings: readonly Spelling[]; readonly exemptIds: readonly string[] } {
  const known = new Set(listSpellings(others).map((spelling) => JSON.stringify(spelling)));
  const knownIds = new Set(others.exemptIds);
  return {
    spellings: listSpellings(rules).filter((spelling) => !known.has(JSON.stringify(spelling))),
    exemptIds: (rules.exemptIds ?? []).filter((id) => !knownIds.has(id)),
  };
}

/** Lists a mapping's spellings one by one. */
export function listSpellings({ spellings = {} }: BallotRules): readonly Spelling[] {
  return Object.entries(spellings).flatMap(([meaning, texts]) => texts.map((text) => ({ text, meaning })));
}
