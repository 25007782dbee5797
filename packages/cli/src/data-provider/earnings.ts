import type { Context } from "../framework/context.ts";
import { showEarnings } from "../server/earnings-table.ts";
import { getDataAccess, loadDataProvider } from "./access.ts";

/** `data-provider earnings`: income and costs by week. */
export async function earnings(context: Context, { csv }: { readonly csv?: string }): Promise<void> {
  const { readDomainEarnings } = await loadDataProvider();
  const weeks = await readDomainEarnings(await getDataAccess(context));

  await showEarnings(context, weeks, {
    headings: ["answers", "paid", "bonds lost"],
    getCells: ({ answers, paid, lost }) => [answers, paid, lost],
    csv,
  });
}
