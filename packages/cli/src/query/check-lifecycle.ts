import { FatalError } from "@quorate/core";
import type { CheckResult, CheckSummary, Connection } from "@quorate/sdk";
import { openCommandConnection } from "../chain/command-connection.ts";
import { type Context, requireQueryMarket } from "../framework/context.ts";
import { formatTable } from "../output/output.ts";
import { withResumeHint } from "./paying.ts";
import { loadQueries } from "./queries.ts";

type Confirmed = { readonly yes?: boolean };

/** `quorate query checks`. */
export async function showChecks(context: Context): Promise<void> {
  const checks = await (await connectChecks(context)).listChecks();
  context.output.result({ checks }, formatChecks(checks, "This key has no checks on this network."));
}

/** `quorate query finish`: one round, so that a timer can run it. */
export async function finishAll(context: Context, { yes }: Confirmed): Promise<void> {
  const { output, signal } = context;
  if (!yes)
    throw new FatalError("USAGE_CONFIRM", "This pays for every check that has a consent. Add --yes to confirm.");

  const checks: CheckResult[] = [];
  const errors: unknown[] = [];
  const onResult = (result: CheckResult): void => {
    checks.push(result);
    // It counts as reported from here on, even if the command is interrupted.
    if (output.json) process.stderr.write(`${JSON.stringify(result)}\n`);
    output.step(`check ${result.id}: ${describeStatus(result)}`);
    if (result.keyWarning !== undefined) output.warn(result.keyWarning);
  };
  const onError = (error: unknown, id: string | undefined): void => {
    errors.push(error);
    output.warn(`Can't finish ${id === undefined ? "a check" : `check ${id}`} yet: ${(error as Error).message}`);
  };

  const connection = await connectChecks(context);
  await withResumeHint(context, "finish --yes", () =>
    connection.finishChecks({ wait: false, signal, onResult, onError }),
  );
  // A failure mustn't hide results. If it lasts, the next run ends with it.
  if (checks.length === 0 && errors.length > 0) throw errors[0];
  output.result({ checks, failed: errors.length }, formatChecks(checks, "No check has a new result."));
}

/** `quorate query cancel`. */
export async function cancel(context: Context, id: string): Promise<void> {
  const check = await (await connectChecks(context)).cancelCheck(id, { signal: context.signal });
  const line = check.isCanceled ? "The check is canceled. You haven't paid." : `It had already ended: ${check.status}.`;
  context.output.result(check, [line]);
}

/** `quorate query erase`. */
export async function erase(context: Context, id: string, { yes }: Confirmed): Promise<void> {
  if (!yes)
    throw new FatalError("USAGE_CONFIRM", "This deletes the check and its answer for good. Add --yes to confirm.");

  await (await connectChecks(context)).eraseCheck(id, { signal: context.signal });
  context.output.result({ id, erased: true }, ["The check is erased. Receipts that you saved and backups remain."]);
}

async function connectChecks(context: Context): Promise<Connection> {
  await loadQueries();
  requireQueryMarket(context);
  return await openCommandConnection(context);
}

function describeStatus({ status, isCanceled }: CheckSummary): string {
  return isCanceled ? "canceled" : status;
}

function formatChecks(checks: readonly CheckSummary[], ifEmpty: string): string[] {
  if (checks.length === 0) return [ifEmpty];
  const toRow = (check: CheckSummary) => [
    check.id,
    describeStatus(check),
    new Date(check.deadline * 1_000).toISOString(),
    check.statement,
  ];
  return formatTable([["check", "status", "deadline", "whether"], ...checks.map(toRow)]);
}
