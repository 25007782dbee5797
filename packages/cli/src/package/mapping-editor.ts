// What the screen shows of a job's table, and what can be typed there.
import { visibleText } from "@quorate/core/internal";
import { quoteText } from "@quorate/sdk/internal/node";
import { type MappingReview, type MappingView, type TableMapping, withSpelling } from "@quorate/tables/internal";
import type { MappingEditor } from "../input/mapping-screen.ts";
import { describeFilter } from "./complete-mapping.ts";
import { createQuestions } from "./mapping-questions.ts";

const MAX_COUNTS = 8;

const MEANINGS = new Map([
  ["1", "the first choices"],
  ["ranks", "a candidate, and 1 is the best rank"],
  ["reversed", "a candidate, and 1 is the worst rank"],
  ["list", "whole ballots, such as Ada;Ben;"],
  ["unique", "no value may appear twice"],
]);

/** For a count that settles second votes. */
const VOTER_MEANINGS = new Map([
  ["unique", "identifies the voter, who has one vote. Their conflicting ballots are void"],
  ["time", "when the ballot was cast, so that a voter's latest one counts instead"],
]);

/** @param isConfirmed Whether someone has accepted the mapping's roles before. */
export function createEditor(file: string, review: MappingReview, isConfirmed: boolean): MappingEditor<TableMapping> {
  const questions = createQuestions(review, isConfirmed);

  return {
    show(mapping) {
      const view = review.view(mapping);
      const missing = view.open.flatMap(({ name, about, isOptional }) =>
        isOptional ? [] : `Choose a column for "${name}". ${about}`,
      );
      return {
        ...view,
        file,
        notes: [...missing, ...view.columns.flatMap(describeFilter)],
        help: describeChanges(view, mapping),
        meaning: describeMeaning(view, mapping),
        question: questions.ask(view),
      };
    },
    answer: questions.answer,
    setRole(mapping, { name }, role) {
      if (!review.view(mapping).roles.includes(role)) return undefined;

      questions.noteRole(name, role);
      return review.setRole(mapping, name, role);
    },
    setFilter: (mapping, { name }, keep) => review.setFilter(mapping, name, keep),
    exclude: (mapping, { name }, values) => review.exclude(mapping, name, values),
    setOption(mapping, name, value) {
      const [, text] = /^"(.+)"$/.exec(name) ?? [];
      if (text !== undefined) return withSpelling(mapping, text, value || undefined);
      return name === "total" && ["yes", "no"].includes(value)
        ? { ...mapping, endsWithTotal: value === "yes" }
        : undefined;
    },
  };
}

function describeChanges({ roles, open }: MappingView, mapping: TableMapping): readonly string[] {
  const isCount = roles.includes("time") && roles.includes("ranks");
  const meanings = isCount ? new Map([...MEANINGS, ...VOTER_MEANINGS]) : MEANINGS;
  const explained = roles.flatMap((role) => {
    const meaning = role.startsWith("+") ? `joined to the ${role.slice(1)}` : meanings.get(role);
    return meaning === undefined ? [] : `  ${role}: ${meaning}`;
  });

  return [
    "2=not A|B leaves out the rows with these values.",
    ...(mapping.endsWithTotal === undefined ? [] : ["total=yes or total=no says whether the file ends in a total."]),
    ...(isCount
      ? ['"TEXT"=NAME reads a text as a candidate, overvote, undervote or rank, and "TEXT"= undoes that.']
      : []),
    `Roles: ${roles.join(", ")}`,
    ...explained,
    ...open.flatMap(({ name, about, isOptional }) => (isOptional ? `  ${name} (optional): ${about}` : [])),
  ];
}

function describeMeaning({ firstRows, ballots }: MappingView, mapping: TableMapping): readonly string[] {
  const listCounts = (label: string, counts: readonly (readonly [string, number])[] = []): readonly string[] => {
    const listed = counts.slice(0, MAX_COUNTS).map(([text, count]) => `${quoteText(text)} (${count})`);
    return listed.length === 0 ? [] : [`${label}: ${listed.join(", ")}${counts.length > MAX_COUNTS ? ", …" : ""}`];
  };
  if (firstRows.length < 2) return listSpellings(mapping);

  return [
    "The program gets:",
    ...firstRows.map((cells) => `  ${cells.map((cell) => visibleText(cell.replace(/\s+/g, " "))).join(" | ")}`),
    ...listCounts(
      "First choices",
      ballots?.firstChoices.map(({ name, count }) => [name, count]),
    ),
    ...listCounts(
      "Other text",
      ballots?.otherTexts.map(({ text, count }) => [text, count]),
    ),
    ...listSpellings(mapping),
  ];
}

function listSpellings({ spellings = {} }: TableMapping): readonly string[] {
  return Object.entries(spellings).map(
    ([meaning, texts]) => `Read as ${quoteText(meaning)}: ${texts.map(quoteText).join(", ")}`,
  );
}
