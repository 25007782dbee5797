import { BALLOT_MARKS, nameKey } from "@quorate/programs/internal";
import { createRowFilter, matchHeading } from "@quorate/tables/internal";
import type { ReactNode } from "react";
import { Note } from "../../../ui/index.ts";
import { quote } from "./mapping-words.ts";
import type { ShownMapping } from "./sheet.ts";

/** Why a mapping can't be accepted. The table reader only has English, so the commonest causes are worded here. */
export function MappingProblem({ shown }: { readonly shown: ShownMapping }): ReactNode {
  const { problem } = shown.view;
  if (problem === undefined) return undefined;

  const words = describeCause(shown);
  return (
    <Note tone="bad">
      <p>{words ?? "The table can't be read like this:"}</p>
      {words === undefined && <p lang="en">{problem}</p>}
    </Note>
  );
}

function describeCause({ mapping, view, review: { headings }, candidates, named }: ShownMapping): string | undefined {
  const { columns, ranking, unique, time, where = {}, spellings = {} } = mapping;

  const isPresent = (name: string): boolean => headings.includes(matchHeading(name, headings));
  const read = [...Object.values(columns), ...(ranking?.columns ?? []), unique, time, ...Object.keys(where)];
  const missing = read.find((name) => name && !isPresent(name) && !name.split("+").every(isPresent));
  if (missing !== undefined)
    return `The column ${quote(missing)} is missing. If it was renamed, give it that heading again, and add the file once more.`;

  // A voter can enter any value, so a count only goes by those that it keeps.
  for (const { name, filter, values } of candidates === undefined ? view.columns : []) {
    const unknown = filter && values.find(({ value }) => createRowFilter(filter)(value) === "new");
    if (unknown)
      return `${quote(name)} has the new value ${quote(unknown.value)}. Correct those rows, or say in its filter whether they count.`;
  }

  const isCandidate = (text: string): boolean => named.some((name) => nameKey(name) === nameKey(text));
  const isMarkOrRank = (text: string): boolean => Object.values(BALLOT_MARKS).includes(text) || /^\d+$/.test(text);
  const stranger = Object.keys(spellings).find((meaning) => !isCandidate(meaning) && !isMarkOrRank(meaning));
  if (stranger !== undefined && named.length > 0)
    return `There is another spelling for ${quote(stranger)}, who isn't a candidate. Remove it, or correct the candidates.`;

  const taken = Object.values(spellings).flat().find(isCandidate);
  return taken && `${quote(taken)} is a candidate, so it can't mean something else. Remove that spelling.`;
}
