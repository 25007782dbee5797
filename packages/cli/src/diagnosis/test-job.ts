// `network check --job`: pays for one small job.
import { join } from "node:path";
import type { Hex } from "@quorate/core/internal";
import { getJobResult } from "@quorate/sdk/internal/jobs";
import { showWaits } from "../chain/show-waits.ts";
import { jobCommand } from "../commands/job.ts";
import type { Context } from "../framework/context.ts";
import { omitUndefined } from "../framework/omit-undefined.ts";
import { getDefaultOptions } from "../framework/subcommand.ts";
import { getJobClient } from "../job/client.ts";
import { runProgram } from "../job/run/start.ts";
import { safeWriteFile } from "../state/atomic-write.ts";
import type { Finding } from "./finding.ts";

const TEST_PROGRAM = "export default () => 6 * 7;\n";

/** Runs `job run` with its defaults, which compares the result with a local run. */
export async function runTestJob(context: Context, yes: boolean | undefined): Promise<Finding> {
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
  const client = await getJobClient(context, { signs: true, opens: jobId });
  const { recomputed } = await getJobResult(client, jobId, { signal: context.signal, onWait: showWaits(context) });
  return !recomputed;
}
