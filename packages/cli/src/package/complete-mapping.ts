// What a mapping has to state, because no table shows it: which filters are public, and whether a total is usual.
import { visibleText } from "@quorate/core/internal";
import type { MappingReview, ReviewedColumn, RowFilter, TableMapping } from "@quorate/tables/internal";
import { askTerminal, isAffirmative } from "../account/passphrase.ts";
import type { Context } from "../framework/context.ts";

const MAX_LISTED = 20;

/** Asks about whatever an accepted mapping doesn't state yet. */
export async function completeMapping(
  { output, signal }: Pick<Context, "output" | "signal">,
  review: MappingReview,
  { proposal, accepted }: Readonly<Record<"proposal" | "accepted", TableMapping>>,
): Promise<TableMapping> {
  const confirm = async (question: string, otherwise = false): Promise<boolean> => {
    const prompt = `${question} ${otherwise ? "[Y/n]" : "[y/N]"} `;
    const answer = await askTerminal({ input: process.stdin, output: process.stderr }, prompt, signal);
    return answer.trim() === "" ? otherwise : isAffirmative(answer);
  };

  const given = review.view(proposal).columns.filter(({ filter }) => filter !== undefined);
  const { columns, totalLine } = review.view(accepted);
  let mapping = accepted;

  for (const { name, filter, isPrivate } of columns) {
    if (filter === undefined || filter.public !== undefined) continue;

    output.step(
      `The filter on ${quote(name)} can be public or private. Keep it private if its values identify people.\n` +
        `  public:  You can announce it. ${describeSent(filter)}\n` +
        "  private: The job only has line numbers. If it leaves out rows, the certificate's verdict will be amber. " +
        "It won't match a rules hash that already covers this filter.",
    );

    // One from --where or a saved mapping may have been announced, so Enter keeps it public.
    const wasPublic = !isPrivate && given.some((column) => column.name === name);
    mapping = review.setPublic(mapping, name, await confirm("Make it public?", wasPublic));
  }

  if (totalLine === undefined || mapping.endsWithTotal !== undefined) return mapping;

  output.step(`Line ${totalLine} is left out as a total. If the mapping says so, you can announce that.`);
  return (await confirm("Does this table always end in a total?")) ? { ...mapping, endsWithTotal: true } : mapping;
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
