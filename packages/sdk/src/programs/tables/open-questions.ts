// Where nobody can be asked about a table, nothing runs. The error has the questions, and a mapping that answers them.
import { FatalError } from "@quorate/core";
import { BALLOT_MARKS } from "@quorate/programs/internal";
import { type Question, type TableMapping, withConfirmed, withExemptId, withSpelling } from "@quorate/tables/internal";
import { quote, quoteText } from "./quote.ts";
import { getFormatOptions } from "./record.ts";
import { hasGarbledNames, type PreparedFile } from "./write-record.ts";

/** The line to add to a filter that doesn't say. */
export const ADVISE_STATING =
  'Beside its "keep", add "public": true if you announced it, or "public": false to keep its values to yourself.';

/** For an unused column of categories beside amounts. */
export const ADVISE_SIGNS = "If it says whether money goes in or out, give the amounts their signs in the file.";

const MAX_LISTED = 12;

const USES = {
  weight: "has numbers. They could be tickets, weights, amounts or IDs",
  filter: "has a few categories. They could be a status that decides which rows count",
  voter: "could identify voters. Without such a column, every row counts, even a voter's second one",
  account: "has addresses. They could be who gets paid",
  choice: "names candidates. It could be one of the ranks",
} as const;

/**
 * @param advice Says what to do with the mapping, such as "save it and add --mapping FILE".
 * @throws FatalError `USAGE_PROGRAM` if a question is open. Its `details.mapping` is the proposal as JSON.
 */
export function requireAnswered(
  file: string,
  { input, options }: Pick<PreparedFile, "input" | "options">,
  advice: string,
): void {
  const { questions } = input;
  if (questions.length === 0) return;

  // Unused numbers beside a grid are likelier to be a missing candidate's ranks than weights.
  const lacksColumn = questions.some(({ kind }) => kind === "noColumn");
  const answerable = questions.filter(({ kind }) => kind !== "unused" || !lacksColumn);
  const proposal = answerable.reduce(answerLikeliest, { ...input.mapping, ...getFormatOptions(options) });
  const mapping = formatMapping(proposal);
  const guesses = questions.flatMap((one) => (one.kind === "guess" ? describeRole(one) : []));
  const others = questions.filter(({ kind }) => kind !== "guess");
  const isGarbled = proposal.encoding !== undefined && hasGarbledNames(input, options);
  const lines = [
    ...(isGarbled
      ? [`Some names look garbled, so ${proposal.encoding} may be the wrong encoding. Try another first.`]
      : []),
    ...(guesses.length === 0 ? [] : [`Guessed: ${guesses.join(", ")}.`]),
    // A wide export's unused columns mustn't crowd out the rest.
    ...[false, true].flatMap((isUnused) => {
      const alike = others.filter(({ kind }) => (kind === "unused") === isUnused);
      const listed = alike.slice(0, MAX_LISTED).map((one) => `${describeQuestion(one)} ${adviseOn(one, proposal)}`);
      return alike.length > MAX_LISTED ? [...listed, `${alike.length - MAX_LISTED} more are in the mapping.`] : listed;
    }),
  ];

  throw new FatalError(
    "USAGE_PROGRAM",
    `${file} can be read in more than one way, so this call ran nothing and paid nothing.\n` +
      `${lines.map((line) => `  - ${line}\n`).join("")}Check this mapping, correct it, and ${advice}:\n${mapping}`,
    { details: { file, mapping } },
  );
}

/** Says what is open, for a screen or an error. */
export function describeQuestion(question: Question): string {
  switch (question.kind) {
    case "guess":
      return `Guessed: ${describeRole(question)}.`;
    case "unused":
      return `${quote(question.column)} isn't used, but ${USES[question.couldBe]}.`;
    case "direction":
      return question.column === undefined
        ? "Is 1 the best rank, or the worst?"
        : `Does ${quote(question.column)} have each voter's best choice, or their worst?`;
    case "public":
      return `The filter on ${quote(question.column)} doesn't say whether it's public.`;
    case "noColumn": {
      const unmatched = question.headings.length === 0 ? "" : ` These match nobody: ${quoteAll(question.headings)}.`;
      return `No column is for ${quoteAll(question.candidates)}, who would get no votes.${unmatched}`;
    }
    case "otherText": {
      const { text, count, resembles } = question;
      const similar = resembles === undefined ? "" : ` ${describeResembled(resembles)}`;
      return `${count === 1 ? "1 ballot has" : `${count} ballots have`} ${quoteText(text)}, which counts for nobody.${similar}`;
    }
    case "sharedId":
      return `${question.count} of ${question.rows} rows have the ID ${quoteText(question.text)}, so at most one of them counts.`;
    case "times":
      return `${question.count} ballots are void, because ${quote(question.text)} has times that can't be read, and so doesn't show which is a voter's latest.`;
    case "noIds":
      return `${question.count} rows have nothing under ${quote(question.text)}, so each counts, even a voter's second one.`;
    default:
      return question satisfies never;
  }
}

function describeResembled(meaning: string): string {
  if (meaning === BALLOT_MARKS.equal || meaning === BALLOT_MARKS.skipped) return `It could be an ${meaning}.`;
  return /^\d+$/.test(meaning) ? `It could mean ${meaning}.` : `It resembles ${quote(meaning)}.`;
}

function adviseOn(question: Question, { columns, ranking, exemptIds = [] }: TableMapping): string {
  switch (question.kind) {
    case "unused": {
      const { column, couldBe, role } = question;
      if (role !== undefined && columns[role] === column)
        return `The mapping below reads it as "${role}". If that's wrong, move it from "columns" to "ignore".`;

      const isCount = ranking !== undefined || columns["1"] !== undefined;
      const other = isCount ? 'If they identify voters, move it to "unique".' : ADVISE_SIGNS;
      const move = 'The mapping ignores it. To change that, move it from "ignore" to';
      const read =
        role === undefined ? "The mapping ignores it." : `${move} "columns", as "${role}": ${quote(column)}.`;
      return {
        weight: read,
        account: read,
        filter: `${move} "where": {${quote(column)}: {"keep": ["VALUE"], "public": false}}. ${other}`,
        voter: `${move} "unique".`,
        choice: `${move} "columns".`,
      }[couldBe];
    }
    case "direction":
      if (ranking === undefined) return 'If it\'s the worst, reverse the order of the ranks in "columns".';
      return `The mapping has "layout": "${ranking.layout}". Write "ranks" if 1 is the best, or "reversed" if it's the worst.`;
    case "public":
      return ADVISE_STATING;
    case "noColumn":
      return 'Move their heading from "ignore" to the ranking\'s "columns", and add it to their "spellings". Or list them as withdrawn.';
    case "otherText":
      return `Under "spellings", it counts as a candidate, "${BALLOT_MARKS.equal}", "${BALLOT_MARKS.skipped}" or a grid's rank. Under "confirmed", it stays as it is.`;
    case "sharedId":
      return `Under "exemptIds", all of them count. Under "confirmed", it's one voter. The mapping ${exemptIds.includes(question.text) ? "exempts" : "confirms"} it.`;
    case "times":
      return 'Write them like 2027-01-31 15:04:05. With that column under "confirmed", they stay void.';
    case "noIds":
      return 'Check the export. With that column under "confirmed", it goes on, and readers see the number.';
    default:
      return "";
  }
}

function answerLikeliest(mapping: TableMapping, question: Question): TableMapping {
  if (question.kind === "unused" && question.isLikely && question.role !== undefined) {
    const { column, role } = question;
    return {
      ...mapping,
      columns: { ...mapping.columns, [role]: column },
      ignore: mapping.ignore.filter((name) => name !== column),
    };
  }
  if (question.kind === "otherText" && question.resembles !== undefined)
    return withSpelling(mapping, question.text, question.resembles);
  // A person's ID is an address or a number, and a form's placeholder is a word.
  if (question.kind === "sharedId" && !/[@\d]/.test(question.text)) return withExemptId(mapping, question.text);
  return "text" in question ? withConfirmed(mapping, question.text) : mapping;
}

/** Makes each filter private that doesn't say. */
export function withStatedFilters(mapping: TableMapping): TableMapping {
  const filters = Object.entries(mapping.where ?? {}).map(([name, filter]) => [
    name,
    { ...filter, public: filter.public ?? false },
  ]);
  return filters.length === 0 ? mapping : { ...mapping, where: Object.fromEntries(filters) };
}

/** One line for each member. Invisible characters are escaped, so the text survives a terminal. */
function formatMapping(mapping: TableMapping): string {
  const members = Object.entries(withStatedFilters(mapping)).flatMap(([name, value]) =>
    value === undefined
      ? []
      : `  "${name}": ${JSON.stringify(value).replace(/[\p{DI}\p{C}\p{Zl}\p{Zp}]/gu, escapeUnits)}`,
  );
  return `{\n${members.join(",\n")}\n}`;
}

function escapeUnits(letter: string): string {
  return letter.replace(/./gs, (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, "0")}`);
}

function describeRole({ column, as }: { readonly column: string; readonly as: string }): string {
  const roles = new Map([
    ["list", "whole rankings with the best first"],
    ["unique", "the voters' IDs"],
    ["time", "the ballots' times"],
  ]);
  return `${quote(column)} as ${/^\d+$/.test(as) ? `choice ${as}` : (roles.get(as) ?? quote(as))}`;
}

function quoteAll(names: readonly string[]): string {
  return names.map(quote).join(", ");
}
