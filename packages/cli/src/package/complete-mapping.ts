// What a mapping has to state, because no table shows it: which filters are public, and whether a total is usual.
import { visibleText } from "@quorate/core/internal";
import type { MappingReview, ReviewedColumn, RowFilter, TableMapping } from "@quorate/tables/internal";
import { askTerminal, isAffirmative } from "../account/passphrase.ts";
import type { Context } from "../framework/context.ts";

const MAX_LISTED = 20;

type Terminal = Pick<Context, "output" | "signal">;

/**
 * Asks whether each filter that doesn't say is public.
 *
 * @param wasSaved It may have been announced, so Enter doesn't make it private.
 */
export async function completeFilters(
  terminal: Terminal,
  review: MappingReview,
  accepted: TableMapping,
  wasSaved: boolean,
): Promise<TableMapping> {
  let mapping = accepted;
  for (const { name, filter } of review.view(accepted).columns) {
    if (filter === undefined || filter.public !== undefined) continue;

    terminal.output.step(
      `The filter on ${quote(name)} can be public or private. Keep it private if its values identify people.\n` +
        `  public:  You can announce it. ${describeSent(filter)}\n` +
        "  private: The job only has line numbers. If it leaves out rows, the certificate's verdict will be amber. " +
        "It won't match a rules hash that already covers this filter.",
    );
    mapping = review.setPublic(mapping, name, await confirm(terminal, "Make it public?", wasSaved));
  }
  return mapping;
}

/** Asks whether a final total is usual. */
export async function completeTotal(
  terminal: Terminal,
  review: MappingReview,
  mapping: TableMapping,
): Promise<TableMapping> {
  const { totalLine } = review.view(mapping);
  if (totalLine === undefined || mapping.endsWithTotal !== undefined) return mapping;

  terminal.output.step(`Line ${totalLine} is left out as a total. If the mapping says so, you can announce that.`);
  const isUsual = await confirm(terminal, "Does this table always end in a total?");
  return isUsual ? { ...mapping, endsWithTotal: true } : mapping;
}

async function confirm({ signal }: Terminal, question: string, needsAnswer = false): Promise<boolean> {
  const prompt = `${question} ${needsAnswer ? "[y/n]" : "[y/N]"} `;
  for (;;) {
    const answer = await askTerminal({ input: process.stdin, output: process.stderr }, prompt, signal);
    if (answer.trim() !== "" || !needsAnswer) return isAffirmative(answer);
  }
}

/** Says what a filter sends, once the mapping states whether it's public. */
export function describeFilter({ name, filter }: ReviewedColumn): readonly string[] {
  if (filter?.public === undefined) return [];
  return [`The filter on ${quote(name)} is ${filter.public ? `public. ${describeSent(filter)}` : "private."}`];
}

function describeSent({ keep, skip = [] }: RowFilter): string {
  const hashes = skip.length === 0 ? "" : `, and guessable hashes of ${listValues(skip)}`;
  return `Providers and readers get ${listValues(keep)}${hashes}.`;
}

function listValues(values: readonly string[]): string {
  const listed = values.slice(0, MAX_LISTED).map(quote).join(", ");
  return values.length > MAX_LISTED ? `${listed} and ${values.length - MAX_LISTED} more` : listed;
}

function quote(text: string): string {
  return visibleText(JSON.stringify(text));
}
