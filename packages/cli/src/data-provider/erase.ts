import { FatalError } from "@quorate/core";
import type { Command } from "commander";
import { action } from "../framework/action.ts";
import type { Context } from "../framework/context.ts";
import { confirm } from "../job/request/panel.ts";
import { getDataAccess, loadDataProvider } from "./access.ts";

export function eraseCommand(command: Command): void {
  command
    .command("erase <reference>")
    .description("erase a person's ID details, keys, and current and replaced values")
    .option("-y, --yes", "erase without asking first")
    .action(action(erase));
}

async function erase(context: Context, reference: string, options: { readonly yes?: boolean }): Promise<void> {
  const { output, signal } = context;
  const { eraseSubject } = await loadDataProvider();
  const order = { ...(await getDataAccess(context)), reference };

  const { references } = await eraseSubject({ ...order, isTrial: true }, signal);
  const names = references.join(", ");
  if (options.yes !== true && !process.stdin.isTTY)
    throw new FatalError("USAGE_CONFIRM", `Nothing was erased. To erase ${names} for good, add --yes.`);
  await confirm(context, `Erase ${names} for good?`, "Nothing was erased.", options);

  output.progress("erasing. With many records, a running server first finishes its open queries");
  const erased = await eraseSubject(order, signal);
  if (!erased.isOverwritten)
    output.warn(
      "Encrypted traces may remain on disk, because your data is in PostgreSQL, or another program is reading it.",
    );

  output.result(erased, [
    `Erased ${erased.references.join(", ")}. Remove them from your export too, or the next import adds them again.`,
    "The audit log keeps the askers, times and outcomes of their queries, without the reference.",
    "Your backups still hold everything. Askers keep their answers, and the chain its encrypted ones.",
  ]);
}
