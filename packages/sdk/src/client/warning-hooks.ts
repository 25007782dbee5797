import { FailureCause } from "@quorate/core/internal";
import { requireSuccess } from "../jobs/local-run.ts";
import type { PrepareHooks } from "../jobs/prepare/types.ts";
import { explainRunError, withFileLines } from "../load/run-warnings.ts";
import type { FileReport } from "../load/types.ts";
import { warnAboutTrial } from "./batch.ts";

/** Reports on the local run before payment, for a call that has no front end to do so. */
export function createWarningHooks(warn: (message: string) => void, tables?: readonly FileReport[]): PrepareHooks {
  return {
    async showPreview(pkg, fit) {
      const fitted = await fit();
      if (fitted.warning !== undefined) warn(fitted.warning);

      const result = await withFileLines(fitted.result, tables);
      if (result.kind !== "failed") return;

      const advice = await explainRunError(pkg, result.diagnostics);
      if (advice !== undefined) requireSuccess({ ...result, diagnostics: `${advice}\n${result.diagnostics}` });
      if (result.cause === FailureCause.NonZeroExit && tables !== undefined) requireSuccess(result);
    },

    async showTrial(_tasks, run) {
      const trial = await run();
      if (trial.warning !== undefined) warn(trial.warning);
      warnAboutTrial(trial, warn);

      const advice = await explainRunError(trial.pkg, trial.tried.map(({ said }) => said).join("\n"));
      if (advice !== undefined) warn(advice);
    },
  };
}
