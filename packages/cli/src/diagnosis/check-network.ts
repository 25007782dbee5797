import { join } from "node:path";
import { type Hex, RetryableError } from "@quorate/core";
import { showWaits } from "../chain/show-waits.ts";
import { jobCommand } from "../commands/job.ts";
import { refreshMarket } from "../directory/founders.ts";
import type { Context } from "../framework/context.ts";
import { omitUndefined } from "../framework/omit-undefined.ts";
import { getDefaultOptions } from "../framework/subcommand.ts";
import { requireYes } from "../job/request/panel.ts";
import { safeWriteFile } from "../state/atomic-write.ts";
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

const TEST_PROGRAM = "export default () => 6 * 7;\n";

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

  if (options.job) report([await runTestJob(context, options)]);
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

/** Runs `job run` with its defaults, which compares the result with a local run. */
async function runTestJob(context: Context, { yes }: CheckOptions): Promise<Finding> {
  const { runProgram } = await import("../job/run/start.ts");
  const program = join(context.home, "network-check.js");
  safeWriteFile(program, TEST_PROGRAM);

  let outcome: { readonly jobId?: Hex } = {};
  const result = (value: unknown): void => {
    outcome = value as typeof outcome;
  };
  const defaults = getDefaultOptions<Parameters<typeof runProgram>[2]>(jobCommand, "run");
  const out = join(context.home, "network-check.txt");
  await runProgram({ ...context, output: { ...context.output, result } }, program, {
    ...defaults,
    out,
    overwrite: true,
    ...omitUndefined({ yes }),
  });

  const subject = `job ${outcome.jobId}`;
  if (await isDelivered(context, outcome.jobId as Hex))
    return { status: "ok", subject, text: "paid for, agreed on and delivered" };
  return {
    status: "failed",
    subject,
    text: "No provider delivered its result. Their operators can see why: quorate provider explain JOB",
  };
}

/** `job run` has the result from its own run, and doesn't wait for the providers' copy. */
async function isDelivered(context: Context, jobId: Hex): Promise<boolean> {
  const { getJobClient } = await import("../job/client.ts");
  const { getJobResult } = await import("@quorate/sdk/jobs");

  const client = await getJobClient(context, { signs: true, opens: jobId });
  const { recomputed } = await getJobResult(client, jobId, { signal: context.signal, onWait: showWaits(context) });
  return !recomputed;
}
