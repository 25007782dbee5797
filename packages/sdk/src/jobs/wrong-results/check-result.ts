// Providers agree on a wrong result as well as on a right one. So a preview looks for the ways in which the sandbox is
// known to mislead a program. Where it can, it runs the program again without the cause, so that harmless uses go on.
import { type Clock, FailureCause, FatalError, systemClock } from "@quorate/core/internal";
import { spellSourceOption } from "../../common/spell-option.ts";
import { type FittedRun, getTopStep } from "../fit-limits.ts";
import type { CheckedRun, Doubt } from "../project-check.ts";
import { compareRuns } from "./compare-runs.ts";
import { findEncodingFault } from "./encodings.ts";
import { findFolderFault, findLocaleFault } from "./environment.ts";
import { findMessageFault } from "./messages.ts";
import { readScript } from "./script.ts";
import { findClockFault, findFileTimeFault } from "./times.ts";
import type { Fault, Rerun, SpellOption, Suspect } from "./types.ts";

/** Options of {@link checkResult}. */
export type CheckResultOptions = {
  /** Only called if the first run gives a reason. */
  readonly run: Rerun;
  /** Default: as in the SDK. */
  readonly spellOption?: SpellOption | undefined;
  readonly clock?: Clock | undefined;
};

/**
 * Refuses a local run whose result is known to be wrong.
 *
 * @throws FatalError `PREVIEW_WRONG`
 */
export async function checkResult(
  { pkg, result }: FittedRun,
  { run, spellOption = spellSourceOption, clock = systemClock }: CheckResultOptions,
): Promise<void> {
  // A program can also refuse its input because of the date.
  if (result.kind === "report" || (result.kind === "failed" && result.cause !== FailureCause.NonZeroExit)) return;

  const suspect: Suspect = { pkg, result, run, spell: spellOption };
  const fault =
    (await findScriptFault(suspect)) ??
    (await findMemoryFault(suspect)) ??
    (await findClockFault(suspect, clock.now()));
  if (fault === undefined) return;

  throw new FatalError("PREVIEW_WRONG", `${fault.message} This call paid nothing.`, {
    details: { cause: fault.cause },
  });
}

/**
 * Runs a program again with what it lacked, and returns the doubts that remain.
 *
 * @throws FatalError `PROJECT_INCOMPLETE` if that changes its result.
 */
export async function settleDoubts({ pkg, result, doubts = [] }: CheckedRun, run: Rerun): Promise<readonly Doubt[]> {
  if (result.kind !== "ok") return doubts;

  const open: Doubt[] = [];
  for (const doubt of doubts) {
    const supplied = await run(doubt.supply(pkg), {});
    const control = doubt.control === undefined ? result : await run(doubt.control(pkg), {});
    if (supplied.kind === "report" || control.kind === "report") open.push(doubt);
    else if ((await compareRuns(control, supplied)) !== undefined)
      throw new FatalError(
        "PROJECT_INCOMPLETE",
        `${doubt.message}\nIts result depends on that. Nothing was requested or paid.`,
      );
  }
  return open;
}

async function findScriptFault(suspect: Suspect): Promise<Fault | undefined> {
  const script = suspect.result.kind === "ok" ? readScript(suspect.pkg) : undefined;
  if (script === undefined) return undefined;

  return (
    findMessageFault(suspect, script) ??
    findLocaleFault(suspect, script) ??
    findFolderFault(suspect, script) ??
    (await findEncodingFault(suspect)) ??
    (await findFileTimeFault(suspect, script))
  );
}

/** An error handler for bad input may also catch a refused allocation. */
async function findMemoryFault({ pkg, result, run, spell }: Suspect): Promise<Fault | undefined> {
  if (result.kind !== "ok" || !result.wasRefusedMemory) return undefined;

  const { memoryBytes } = pkg.manifest.limits;
  const most = getTopStep("memoryBytes");
  const roomy = memoryBytes < most ? await run(pkg, { headroom: { memoryBytes: most } }) : result;
  const isEnough = roomy.kind === "ok" && !roomy.wasRefusedMemory;
  if (isEnough && (await compareRuns(result, roomy)) === undefined) return undefined;

  const fix = isEnough
    ? `Raise ${spell("memory")}, since more gives another result`
    : "Make it use less, or let it fail when an allocation does";
  return {
    cause: "memory",
    message: `The program ran out of its ${Math.round(memoryBytes / 2 ** 20)} MiB of memory and went on. ${fix}.`,
  };
}
