import { FatalError } from "@quorate/core";
import type { Command } from "commander";
import { action } from "../framework/action.ts";
import type { Context } from "../framework/context.ts";
import { getDataAccess, loadDataProvider } from "./access.ts";
import { describeWithheld } from "./freshness.ts";
import { readDataProviderSettings } from "./settings.ts";

type SettleOptions = { readonly current?: boolean; readonly ended?: boolean; readonly dataset?: string };

/** Registers `data-provider settle`. */
export function settleCommand(command: Command): void {
  command
    .command("settle <reference...>")
    .description("say that jobs are current or have ended, when the sources' files don't show it yet")
    .option("--current", "these jobs last today, with the values on file")
    .option("--ended", "these jobs have ended")
    .option("--dataset <id>", "dataset by ID or name, if there are several")
    .action(action(settle));
}

/** `data-provider settle` */
export async function settle(context: Context, references: readonly string[], options: SettleOptions): Promise<void> {
  const { current = false, ended = false, dataset } = options;
  if (current === ended) throw new FatalError("USAGE_COMMAND_LINE", "Add either --current or --ended.");

  const { settleJobs } = await loadDataProvider();
  const { maxRecordAgeS } = readDataProviderSettings(context.home);
  const as = current ? "current" : "ended";
  const withheld = await settleJobs({ ...(await getDataAccess(context)), dataset, references, as, maxRecordAgeS });
  context.output.result({ references, as, withheld }, [
    `Settled as ${as}: ${references.join(", ")}`,
    ...describeWithheld(withheld),
  ]);
}
