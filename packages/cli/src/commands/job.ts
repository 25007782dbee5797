import { FatalError, type Hex, isQuorateError } from "@quorate/core";
import type { Command } from "commander";
import { action } from "../action.ts";
import type { Context } from "../context.ts";
import { Interrupted, withCode } from "../exit-codes.ts";
import { describeMoney, describeOutcome, settle, watch } from "../job/follow.ts";
import { type MapOptions, mapProgram, resumeMap } from "../job/map.ts";
import {
  collect,
  describeSelection,
  explainMissing,
  type OfferOptions,
  type OpenOptions,
  open,
  requireTrust,
  requireYes,
} from "../job/panel.ts";
import { type RepeatOptions, repeat } from "../job/repeat.ts";
import { type RequestOptions, request, requireFunds, withPackageOptions, withRequestOptions } from "../job/request.ts";
import { type CertifyOptions, certify, deliver, previewJob, type ResultOptions } from "../job/result.ts";
import { requireRoom, withOut } from "../job/save-result.ts";
import { findJobId, keptJob, keptJobs, requesterOf, stagesOnChain } from "../requester.ts";
import { chooseToken, readToken, type Token } from "../token.ts";
import { parseDuration, parseWhole } from "../units.ts";

/** How long `job run` waits for a delivery, seconds. */
const RESULT_WAIT_S = 120;

/** `quorate job`: from a program to a checked result. */
export function jobCommand(command: Command): void {
  withOut(withPackageOptions(command.command("preview <program>")))
    .description("try a program here for free, just as providers will run it")
    .action(action(async (...parameters: Parameters<typeof previewJob>) => void (await previewJob(...parameters))));

  withRequestOptions(withPackageOptions(command.command("request <program>")))
    .description("encrypt program and data, and ask providers for offers")
    .action(
      action(async (context, program: string, options: RequestOptions) => {
        const { jobId, token, bound } = await request(context, program, options);
        context.output.result({ jobId, escrowBound: bound }, [
          `Job ${jobId}`,
          `Starting it costs at most ${token.format(bound)}, plus gas.`,
          `Next: ${context.next(`job open ${jobId.slice(0, 10)}`)}`,
        ]);
      }),
    );

  withOut(withRequestOptions(withPackageOptions(command.command("run <program>"))))
    .description("do it all in one go: try, request, pay, wait, get the result")
    .option("--wait <duration>", "how long to wait for offers", "2m")
    .option("--no-preview", "skip the free try")
    .option("--offers <n>", "wait for at least this many offers, then take the cheapest (default: until no more come)")
    .option("-y, --yes", "pay without asking first")
    .action(
      action(async (context, program: string, options: RequestOptions & OpenOptions & ResultOptions) => {
        requireYes(context, options);
        requireTrust(context);
        // Said before the request is published.
        requireRoom(options);
        parseDuration(options.wait, "--wait");
        if (options.offers !== undefined) parseWhole(options.offers, "--offers", 1, 256);
        const { jobId, token, bound } = await request(context, program, options);
        await requireFunds(context, token, bound, jobId);
        const requester = await requesterOf(context, { signs: true, judges: true });
        await comingBack(context, jobId, "open", () => open(context, requester, jobId, options));
        const view = await comingBack(context, jobId, "watch", () => watch(context, requester, jobId));
        context.output.step(describeMoney(view, token));
        await comingBack(context, jobId, "result", () => deliver(context, requester, jobId, options, RESULT_WAIT_S));
        if (options.public === true) context.output.step(`anybody can check it: quorate check ${jobId} --again`);
      }),
    );

  command
    .command("list")
    .description("list your jobs, also without a network")
    .action(
      action(async (context) => {
        const { jobs: kept, damaged } = await keptJobs(context.home);
        for (const { jobId, reason } of damaged) context.output.warn(`job ${jobId} cannot be read: ${reason}`);
        const stages = await stagesOnChain(
          context,
          kept.filter(({ isSent }) => isSent).map(({ jobId }) => jobId),
        );
        const jobs = kept.map(({ jobId, label, createdAt, publishedAt, isSent }) => ({
          jobId,
          label,
          createdAt: new Date(createdAt).toISOString(),
          stage: isSent ? (stages.get(jobId) ?? "opened") : publishedAt === undefined ? "drafted" : "requested",
        }));
        context.output.result(
          { jobs, damaged },
          jobs.length + damaged.length === 0
            ? ["No job was requested from this state folder."]
            : jobs.map(
                ({ jobId, label, createdAt, stage }) =>
                  `${jobId.slice(0, 10)}  ${createdAt.slice(0, 16).replace("T", " ")} UTC  ${stage.padEnd(9)}  ${label ?? ""}`,
              ),
        );
      }),
    );

  command
    .command("offers <job>")
    .description("show a job's offers, and which ones count")
    .option("--wait <duration>", "how long to wait for offers", "20s")
    .action(
      action(async (context, job: string, options: OfferOptions) => {
        const jobId = findJobId(context.home, job);
        const requester = await requesterOf(context, { signs: false, judges: true });
        const token = await tokenOfJob(context, jobId);
        const { received, selection } = await collect(
          context,
          requester,
          jobId,
          token,
          options.wait,
          Number.POSITIVE_INFINITY,
        );
        await explainMissing(context, requester, jobId, received, selection, token);
        context.output.result({ jobId, offers: received, selection }, describeSelection(selection, token));
      }),
    );

  command
    .command("open <job>")
    .description("choose providers, pay into the contract, and start the job")
    .option("--wait <duration>", "how long to wait for offers", "2m")
    .option("--offers <n>", "wait for at least this many offers, then take the cheapest (default: until no more come)")
    .option("-y, --yes", "pay without asking first")
    .action(
      action(async (context, job: string, options: OpenOptions) => {
        const jobId = findJobId(context.home, job);
        requireYes(context, options);
        const requester = await requesterOf(context, { signs: true, judges: true });
        const opened = await comingBack(context, jobId, "open", () => open(context, requester, jobId, options));
        context.output.result(opened, [`Next: ${context.next(`job watch ${jobId.slice(0, 10)}`)}`]);
      }),
    );

  command
    .command("watch <job>")
    .description("follow a job until it's finished")
    .action(
      action(async (context, job: string) => {
        const jobId = findJobId(context.home, job);
        const requester = await requesterOf(context, { signs: false, watches: jobId });
        const view = await comingBack(context, jobId, "watch", () => watch(context, requester, jobId));
        const isOurs = (await keptJob(context.home, jobId)) !== undefined;
        context.output.result(view, describeOutcome(context, view, await tokenOfJob(context, jobId), isOurs));
      }),
    );

  withOut(command.command("result <job>"))
    .description("get the result and check it against the chain")
    .option("--wait <duration>", "how long to wait for the result", "2m")
    .action(
      action(async (context, job: string, options: ResultOptions) => {
        const jobId = findJobId(context.home, job);
        const waitSeconds = parseDuration(options.wait, "--wait");
        const requester = await requesterOf(context, { signs: true });
        await comingBack(context, jobId, "result", () => deliver(context, requester, jobId, options, waitSeconds));
      }),
    );

  command
    .command("certify <job>")
    .description("let others check a result, with quorate check FILE")
    .option("--show <what>", "what others see: result, program or everything", "result")
    .option("--out <file>", "write it to a file")
    .action(
      action(async (context, job: string, options: CertifyOptions) => {
        await certify(context, await requesterOf(context, { signs: true }), findJobId(context.home, job), options);
      }),
    );

  withRequestOptions(withPackageOptions(command.command("repeat <program>")))
    .description("run a program for each month, week or day, and publish the results")
    .requiredOption("--publish <folder>", "folder for the page with all results")
    .requiredOption("--budget <amount>", "the most one period may cost, with all attempts")
    .option("--every <period>", "month, week or day", "month")
    .option("--from <day>", "a day in the first period (default: today)")
    .option("--show <what>", "what others see: result, program or everything", "result")
    .option("--wait <duration>", "how long to wait for offers", "2m")
    .option("-y, --yes", "pay without asking first")
    .addHelpText(
      "after",
      "\nWrite {period} in a file name, address or argument where the month, week or day goes: --data 'rewards/{period}.csv'. --label is the title of the page.",
    )
    .action(
      action(async (context, program: string, options: RepeatOptions) => {
        requireYes(context, options);
        await repeat(context, program, options);
      }),
    );

  const map = command.command("map [program]");
  withRequestOptions(withPackageOptions(map))
    .description("run a program for each line of a table, or for each file")
    .requiredOption("--out <folder>", "folder for the results. Run the same command again to continue")
    .option("--resume", "continue the last run, as it was started")
    .option("--retry", "keep the results in --out, and run only the tasks that failed")
    .option("--no-set-votes", "let each provider sign its own answer, which takes more gas")
    .option(
      "--each <table>",
      "table whose lines are the tasks, or a folder or pattern for files, such as 'scans/*.txt'",
    )
    .option("--each-file <file...>", "files that are the tasks")
    .option("--per-job <n>", "tasks in one job (default: as many as fit, up to 100)")
    .option("--wait <duration>", "how long to wait for offers", "2m")
    .option("--no-preview", "skip the free try")
    .option("-y, --yes", "start without asking first")
    .addHelpText(
      "after",
      "\nA task gets the cells of its line as arguments, column=value. In --arg, {column} is a cell and {file} a file name. The tasks of one job share its limits. Here, --wall-time is 10m by default.",
    )
    .action(
      action(async (context, program: string | undefined, options: MapOptions & { readonly resume?: boolean }) => {
        requireTrust(context);
        if (options.resume === true) await resumeMap(context, options);
        else if (program !== undefined) await mapProgram(context, program, options);
        else throw new FatalError("USAGE_TASKS", "Name the program to run, or continue the last run with --resume.");
      }),
    );
  map.setOptionValueWithSource("setVotes", true, "default");
  // Everything else comes from the run that goes on.
  map.on("option:resume", () => {
    for (const name of ["price", "out"]) map.setOptionValue(name, map.getOptionValue(name) ?? "0");
  });

  command
    .command("settle <job>")
    .description("finish a job that others left unfinished on the chain")
    .action(
      action(async (context, job: string) => {
        const jobId = findJobId(context.home, job);
        await settle(context, jobId);
      }),
    );
}

async function tokenOfJob(context: Context, jobId: Hex): Promise<Token> {
  const job = await keptJob(context.home, jobId);
  return job === undefined ? chooseToken(context, undefined) : readToken(context, job.token);
}

const goesOn = {
  open: "The request stays published, and whatever was sent is found again",
  watch: "The job keeps running without this command",
  result: "The job is finished, and the relays keep its result for a while",
} as const;

/** Runs a part that Ctrl-C may end while the job goes on, and says how to come back. */
async function comingBack<T>(
  context: Context,
  jobId: Hex,
  part: keyof typeof goesOn,
  body: () => Promise<T>,
): Promise<T> {
  try {
    return await body();
  } catch (error) {
    const next = context.next(`job ${part} ${jobId}`);
    if (!context.signal.aborted && !(error instanceof Interrupted)) {
      const known = withCode(error);
      // A file that can't be written is no reason to request the job again.
      if (isQuorateError(known, "FILE_UNUSABLE") || isQuorateError(known, "FILE_EXISTS"))
        context.output.warn(`${goesOn[part]}. Continue with: ${next}`);
      throw known;
    }
    throw new Interrupted(`Stopped. ${goesOn[part]}. Come back with: ${next}`, next);
  }
}
