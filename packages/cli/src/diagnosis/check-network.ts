import { RetryableError } from "@quorate/core";
import { refreshMarket } from "../directory/founders.ts";
import type { Context } from "../framework/context.ts";
import { requireYes } from "../job/request/panel.ts";
import { checkAccount, checkClock, checkContracts, checkEndpoints, checkProvingKeys } from "./chain.ts";
import { checkDeployment } from "./deployment.ts";
import { attempt, type Finding } from "./finding.ts";
import { checkDataProviders, checkProviders, checkRelays } from "./members.ts";

export type CheckOptions = { readonly job?: boolean; readonly yes?: boolean };

const CHECKS: Readonly<Record<string, (context: Context) => Promise<readonly Finding[]>>> = {
  endpoints: checkEndpoints,
  contracts: checkContracts,
  clock: checkClock,
  relays: checkRelays,
  deployment: checkDeployment,
  providers: checkProviders,
  "data providers": checkDataProviders,
  "proving keys": checkProvingKeys,
  account: checkAccount,
};

/**
 * `quorate network check`: says what works and what to fix.
 *
 * @throws RetryableError `SETUP_INCOMPLETE` if a default job can't work.
 */
export async function checkNetwork(typed: Context, options: CheckOptions): Promise<void> {
  if (options.job) requireYes(typed, options);
  const context = await refreshMarket(typed, true);
  const { output, signal } = context;

  const findings: Finding[] = [];
  const report = (found: readonly Finding[]): void => {
    signal.throwIfAborted();
    findings.push(...found);
    for (const { status, subject, text } of found) (status === "ok" ? output.step : output.warn)(`${subject}: ${text}`);
  };

  // The checks report their own warnings.
  const quiet = { ...context, output: { ...output, warn: () => {}, progress: () => {} } };
  const running = Object.entries(CHECKS).map(([subject, check]) => attempt(subject, () => check(quiet)));
  for (const found of running) report(await found);
  requireNoFailure(findings);

  if (options.job) {
    const { runTestJob } = await import("./test-job.ts");
    report([await runTestJob(context, options.yes)]);
  }
  requireNoFailure(findings);

  const warnings = findings.filter(({ status }) => status === "warning").length;
  const verdict = options.job ? "The market works" : "The market looks ready for jobs";
  output.result({ findings }, [
    warnings === 0 ? `${verdict}.` : `${verdict}, with ${warnings === 1 ? "1 warning" : `${warnings} warnings`} above.`,
    ...(options.job
      ? []
      : [
          `A stopped agent stays listed for 30 minutes. To be sure, pay for a small job: ${context.next("network check --job")}`,
        ]),
  ]);
}

function requireNoFailure(findings: readonly Finding[]): void {
  const failures = findings
    .filter(({ status }) => status === "failed")
    .map(({ subject, text }) => `${subject}: ${text}`);
  if (failures.length > 0)
    throw new RetryableError("SETUP_INCOMPLETE", ["Jobs can't work yet.", ...failures].join("\n"));
}
