// These go into a verdict's first sentence, so the organizer's texts are quoted, short and few.
import { quoteText } from "../../programs/tables/quote.ts";
import type { CaveatData, LateRule } from "../findings.ts";
import type { TableWording } from "../wording/tables.ts";
import { describeSpelling } from "./describe-reading.ts";

/** The lines about the table have all of them, in full. */
const MAX_NAMED = 5;
const MAX_QUOTED = 40;

/** Names the rules that a job adds to its announcement. */
export function describeLateRules(rules: readonly LateRule[], wording: TableWording): string {
  const { late } = wording;
  const describe = (rule: LateRule): string => {
    switch (rule.code) {
      case "spelling":
        return describeSpelling(rule, wording, quoteStart);
      case "exemptId":
        return late.exemptId(quoteStart(rule.text));
      case "direction":
        return late[rule.layout];
      case "voters":
        return late.voters(quoteStart(rule.column));
      case "encoding":
        return late.encoding(quoteStart(rule.encoding));
      default:
        return rule satisfies never;
    }
  };
  return joinFirst(rules.map(describe), wording);
}

/** Names new columns, with what each could be. */
export function describeNewColumns(columns: CaveatData["newColumns"]["columns"], wording: TableWording): string {
  return joinFirst(
    columns.map(({ column, couldBe }) => wording.couldBe[couldBe](quoteStart(column))),
    wording,
  );
}

function joinFirst(items: readonly string[], { more }: TableWording): string {
  return [...items.slice(0, MAX_NAMED), ...(items.length > MAX_NAMED ? [more(items.length - MAX_NAMED)] : [])].join(
    ", ",
  );
}

function quoteStart(text: string): string {
  return quoteText(text, MAX_QUOTED);
}
