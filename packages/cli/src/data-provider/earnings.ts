import type { Context } from "../framework/context.ts";
import { showEarnings } from "../server/earnings-table.ts";
import { findGasToken } from "../server/net-earnings.ts";
import { getDataAccess, loadDataProvider } from "./access.ts";
import { readDataProviderSettings } from "./settings.ts";

/** `data-provider earnings`: income and costs by week. */
export async function earnings(context: Context, { csv }: { readonly csv?: string }): Promise<void> {
  const { readDomainEarnings } = await loadDataProvider();
  const weeks = await readDomainEarnings(await getDataAccess(context));

  const { coinRates = {} } = readDataProviderSettings(context.home);
  await showEarnings(context, weeks, {
    role: "data-provider",
    gasToken: findGasToken(Object.entries(coinRates).map(([token, rate]) => [token, BigInt(rate)])),
    headings: ["answers", "paid", "bonds lost"],
    getCells: ({ answers, paid, lost }) => [answers, paid, lost],
    csv,
  });
}
