// `job run LINK`: the prompts and output around the connection's `runLink`.
import { FatalError, type Hex, type Package, shellWord } from "@quorate/core/internal";
import {
  encodeLinkFile,
  type LinkPlan,
  type LinkSource,
  openLink,
  type RunLinkOptions,
  type RunLinkOutput,
} from "@quorate/sdk/internal/links";
import type { Context } from "../../framework/context.ts";
import { loadJob } from "../request/job-request.ts";
import { confirm } from "../request/panel.ts";
import { describeReadyResult } from "../result/print-result.ts";
import { saveResult } from "../result/save-result.ts";
import { shortId } from "../run/progress.ts";
import { followRun, type RunCall } from "../run/run.ts";
import { prepareRequest, type RunFlags } from "../run/run-loaded.ts";
import { describeKeptUntil } from "./describe-link.ts";
import { getLinkClient } from "./link-client.ts";
import { toLinkFlags } from "./link-options.ts";
import { forgetUnpublished, noteUnpublished } from "./unpublished-jobs.ts";

/** @param argument The link or its file, as typed. */
export async function runLink(context: Context, argument: string, source: LinkSource, flags: RunFlags): Promise<void> {
  const { home, output, signal } = context;
  const opened = await openLink(await getLinkClient(context), source, { signal });
  const { program, options } = toLinkFlags(home, opened, flags);
  const job = await loadJob(context, program, { ...options, inputs: [argument] });

  const { quorate, request, explain, ...run } = await prepareRequest(context, job, options);
  const { program: _program, draw, ...terms } = request;
  const frontEnd = { ...request.frontEnd, draw };
  const linked = { ...terms, link: encodeLinkFile(opened), shows: flags.show, frontEnd };
  const command = describeCommand(argument, flags);

  const start = async ({ onResult, onEvent, ...call }: RunCall) => {
    const prompts: RunLinkOptions = {
      onEvent(event) {
        if (event.type === "requested" || event.type === "resumed") noteUnpublished(home, event.jobId, source.hash);
        onEvent?.(event);
      },
      async confirmPlan(plan) {
        if (plan.isRecount && flags.yes === true) throw recountUnconfirmed(plan);

        if (plan.next === "publish") await confirmRecount(context, command, flags);
        else showPlan(context, job.work.pkg, plan);

        // Only a person can know that no other machine has paid, and they're still asked to pay.
        return !plan.mayBePaid || flags.yes !== true;
      },
      onPublish: (step) => output.progress(PUBLISHING[step]),
      async onResult(result) {
        const jobIds: readonly Hex[] = result.job?.run.attempts.map(({ jobId }) => jobId) ?? [result.jobId];
        for (const jobId of jobIds) forgetUnpublished(home, jobId);
        if (result.job === undefined) return showPublished(context, result, run.options);

        output.step(`The link now shows the result. ${describeKeptUntil(result.keptUntil)}`);
        await onResult(result.job, { keptUntil: result.keptUntil });
      },
    };
    return (await quorate.runLink(linked, { ...call, ...prompts }).catch(explain)).job;
  };
  await followRun(context, quorate.client, { ...run, start, command });
}

const PUBLISHING = {
  waiting: "publishing the result on the link, once the job is final",
  recording: "recording the result on chain",
};

function showPlan({ output }: Context, pkg: Package, { showsData, preview }: LinkPlan): void {
  const [headline] = (preview && describeReadyResult(pkg, preview)) ?? [];
  if (headline !== undefined) output.step(`the preview's result: ${headline}`);

  output.step(
    `Anyone with the link will see the result${showsData ? " and the data" : ", but not the data"}. ` +
      "Recording it there takes one more transaction. If this stops, run the same command again.",
  );
}

/** A recount can reveal a ballot and can't be taken back, and a script can't know that its run is one. */
function recountUnconfirmed({ next }: LinkPlan): FatalError {
  const state = next === "publish" ? "Its job is paid for, but its result wasn't published" : "Nothing was paid for it";
  return new FatalError(
    "USAGE_CONFIRM",
    `This is a recount, since the link has a result or a paid job with other data. ${state}. ` +
      "To confirm it, run the same command in a terminal without --yes.",
  );
}

function confirmRecount(context: Context, command: string, flags: RunFlags): Promise<void> {
  const refusal = `Not published. You can still publish it without paying again: ${context.next(command)}`;
  return confirm(context, "Publish this result too?", refusal, flags);
}

function showPublished(
  { output }: Context,
  { jobId, bytes, keptUntil }: RunLinkOutput,
  { out, overwrite, inputs }: RunFlags,
): void {
  if (out !== undefined) saveResult(out, bytes, { overwrite, inputs });

  output.result({ jobId, bytes, cost: 0n, alreadyPublished: true, keptUntil, file: out }, [
    `The link already has its result, from job ${shortId(jobId)}. You paid nothing. See it with quorate check.`,
    describeKeptUntil(keptUntil),
  ]);
}

/** With the options that decide which data the job has, and where its result goes. */
function describeCommand(argument: string, { data, origin, mapping, encoding, out }: RunFlags): string {
  const flags = Object.entries({ data, origin, mapping, encoding, out }).flatMap(([name, value]) =>
    value === undefined ? [] : [`--${name}`, ...[value].flat().map((word) => shellWord(String(word)))],
  );
  return ["job run", shellWord(argument), ...flags].join(" ");
}
