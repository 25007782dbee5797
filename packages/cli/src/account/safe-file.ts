// A Safe's owners sign elsewhere, so its commands write a file for Safe's Transaction Builder instead of sending.
import { existsSync } from "node:fs";
import { type Address, FatalError } from "@quorate/core/internal";
import { createSafeBatch, type EncodedCall } from "@quorate/sdk/actions";
import { isContractAccount, toContractError } from "@quorate/sdk/internal";
import type { Context } from "../framework/context.ts";
import { parseFile } from "../input/json-file.ts";
import { SHARED, safeWriteFile } from "../state/atomic-write.ts";

/** Something for a Safe to do. */
export type SafeStep = {
  /** Completes "This will …". */
  readonly description: string;
  readonly calls: readonly EncodedCall[];
};

/**
 * Writes the steps as one batch, and prints the command's result.
 *
 * @param command - Such as `account deposit`. It names the batch and its file.
 * @param more - Further members of the JSON result, lines to add to the batch's description, and a last line.
 * @throws FatalError `CONTRACT_MISSING`, `FILE_EXISTS`; the revert of a step that would fail.
 */
export async function writeSafeFile(
  context: Context,
  safe: Address,
  command: string,
  steps: readonly SafeStep[],
  more: { readonly result?: object; readonly details?: readonly string[]; readonly next?: string } = {},
): Promise<void> {
  const { chainId } = context.network().network;
  await simulate(context, safe, steps);

  const file = getSafeFile(context, command);
  if (existsSync(file) && !isBatchOf(file, safe)) {
    throw new FatalError(
      "FILE_EXISTS",
      `${file} already exists, and isn't a batch for this Safe. Name another file with --safe-file.`,
    );
  }

  const summary = `This will ${new Intl.ListFormat("en").format(steps.map((step) => step.description))}.`;
  const { details = [] } = more;
  const description = [summary, ...details].join("\n");
  const calls = steps.flatMap((step) => step.calls);
  const batch = createSafeBatch({ chainId, safe, name: `quorate ${command}`, description, calls });
  safeWriteFile(file, `${JSON.stringify(batch, null, 2)}\n`, SHARED);

  context.output.result({ ...more.result, safe, safeFile: file }, [
    `Wrote ${file}. Nothing was sent yet.`,
    `Load it into the Transaction Builder of the Safe ${safe} on chain ${chainId}, and execute it once. ${summary}`,
    ...details,
    ...(more.next === undefined ? [] : [more.next]),
  ]);
}

export function getSafeFile({ options }: Context, command: string): string {
  return options.safeFile ?? `${command.replaceAll(" ", "-")}.safe.json`;
}

/** Spares the owners from signing what would revert. A step's later calls depend on its first, so they aren't tried. */
async function simulate(context: Context, safe: Address, steps: readonly SafeStep[]): Promise<void> {
  const node = await context.publicClient();
  try {
    if (!(await isContractAccount(node, safe))) {
      throw new FatalError(
        "CONTRACT_MISSING",
        `There's no Safe at ${safe} on chain ${context.network().network.chainId}. Nothing was written. ` +
          "Check the address, and deploy the Safe on this chain first.",
      );
    }
    for (const { calls } of steps) await node.call({ account: safe, ...calls[0] });
  } catch (error) {
    throw toContractError(error);
  }
}

function isBatchOf(file: string, safe: Address): boolean {
  try {
    return Object(parseFile(file)).meta.createdFromSafeAddress.toLowerCase() === safe.toLowerCase();
  } catch {
    return false;
  }
}
