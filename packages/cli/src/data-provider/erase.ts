import { FatalError } from "@quorate/core";
import type { eraseSubject } from "@quorate/domain/internal";
import type { Command } from "commander";
import { action } from "../framework/action.ts";
import type { Context } from "../framework/context.ts";
import { confirm } from "../job/request/panel.ts";
import { getDataAccess, loadDataProvider } from "./access.ts";

type EraseOptions = { readonly from?: string; readonly yes?: boolean };
type Erasure = Awaited<ReturnType<typeof eraseSubject>>;

export function eraseCommand(command: Command): void {
  command
    .command("erase [reference]")
    .description("erase a person's ID details, keys, and current and replaced values")
    .option("--from <file>", "after a restore, repeat the erasures in your copy of erasures.json")
    .option("-y, --yes", "erase without asking first")
    .action(action(erase));
}

/** `data-provider erase`. */
export async function erase(context: Context, reference: string | undefined, options: EraseOptions): Promise<void> {
  const { output, signal } = context;
  const target = getTarget(reference, options.from);
  const { eraseSubject } = await loadDataProvider();
  const order = { ...(await getDataAccess(context)), ...target };

  const { references } = await eraseSubject({ ...order, isTrial: true }, signal);
  if (references.length > 0) {
    const names = references.join(", ");
    if (options.yes !== true && !process.stdin.isTTY)
      throw new FatalError("USAGE_CONFIRM", `Nothing was erased. To erase ${names} for good, add --yes.`);
    await confirm(context, `Erase ${names} for good?`, "Nothing was erased.", options);
    output.progress("erasing. With many records, a running server first finishes its open queries");
  }

  const erased = await eraseSubject(order, signal);
  if (!erased.isOverwritten)
    output.warn(
      "Encrypted traces may remain on disk, because your data is in PostgreSQL, or another program is reading it.",
    );

  output.result(erased, [...describeFile(erased), ...describeErasure(erased)]);
}

function getTarget(reference: string | undefined, from: string | undefined): { reference: string } | { from: string } {
  if (reference !== undefined && from === undefined) return { reference };
  if (reference === undefined && from !== undefined) return { from };
  throw new FatalError("USAGE_COMMAND_LINE", "Give either a person's reference, or --from with a file of erasures.");
}

function describeFile({ erasures, references, kept = [] }: Erasure): readonly string[] {
  if (erasures === undefined) return [];

  const lines = [`Erasures in the file: ${erasures.listed}. New to your database: ${erasures.added}.`];
  if (kept.length > 0) lines.push(`Kept, because they were brought back after their erasure: ${kept.join(", ")}.`);
  if (references.length === 0) lines.push("Nobody had to be erased.");
  return lines;
}

function describeErasure({ references, file }: Erasure): readonly string[] {
  if (references.length === 0) return [];

  // A server that hasn't been restarted since an upgrade keeps no list.
  const next =
    file === undefined
      ? ["The next import or a restore can bring them back. Restart your server to upgrade it, and erase them again."]
      : [
          "Imports leave them out from now on. Remove them from your export too.",
          `Keep a copy of ${file} apart from your backups. After a restore, pass it to this command with --from.`,
        ];
  return [
    `Erased ${references.join(", ")}.`,
    "The audit log keeps the askers, times and outcomes of their queries, without the reference.",
    "Your backups still hold everything. Askers keep their answers, and the chain its encrypted ones.",
    ...next,
  ];
}
