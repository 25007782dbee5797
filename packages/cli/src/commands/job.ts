import type { Command } from "commander";
import { action, lazyAction } from "../action.ts";
import { withDrawOptions, withPackageOptions, withRequestOptions } from "../job/options.ts";
import { withOut } from "../job/save-result.ts";
import { withSecondPanelOptions } from "../job/second-panel.ts";
import { keptJobs } from "../kept-jobs.ts";

const steps = () => import("../job/actions.ts");

/** `quorate job`: from a program to a checked result. */
export function jobCommand(command: Command): void {
  withOut(withPackageOptions(command.command("preview <program>")))
    .description("try a program here for free, just as providers will run it")
    .action(lazyAction(async () => (await import("../job/result.ts")).previewJob));

  withDrawOptions(withRequestOptions(withPackageOptions(command.command("request <program>"))))
    .description("encrypt program and data, and ask providers for offers")
    .action(lazyAction(async () => (await steps()).requestJob));

  withOut(withDrawOptions(withRequestOptions(withPackageOptions(command.command("run <program>")))))
    .description("do it all in one go: try, request, pay, wait, get the result")
    .option("--wait <duration>", "how long to wait for offers", "2m")
    .option("--no-preview", "skip the free try")
    .option("--offers <n>", "wait for at least this many offers, then take the cheapest (default: until no more come)")
    .option("-y, --yes", "pay without asking first")
    .action(lazyAction(async () => (await steps()).runJob));

  command
    .command("list")
    .description("list your jobs, also without a network")
    .action(
      action(async (context) => {
        const { jobs: kept, damaged } = await keptJobs(context.home);
        for (const { jobId, reason } of damaged) context.output.warn(`job ${jobId} cannot be read: ${reason}`);
        const sent = kept.filter(({ isSent }) => isSent).map(({ jobId }) => jobId);
        const stages =
          sent.length === 0 ? undefined : await (await import("../job/stages.ts")).stagesOnChain(context, sent);
        const jobs = kept.map(({ jobId, label, createdAt, publishedAt, isSent }) => ({
          jobId,
          label,
          createdAt: new Date(createdAt).toISOString(),
          stage: isSent ? "opened" : publishedAt === undefined ? "drafted" : "requested",
          ...stages?.get(jobId),
        }));
        context.output.result(
          { jobs, damaged },
          jobs.length + damaged.length === 0
            ? ["No job was requested from this state folder."]
            : jobs.map(({ jobId, label, createdAt, stage, hasResult }) => {
                const word = hasResult === false ? "no result" : stage;
                return `${jobId.slice(0, 10)}  ${createdAt.slice(0, 16).replace("T", " ")} UTC  ${word.padEnd(9)}  ${label ?? ""}`;
              }),
        );
      }),
    );

  command
    .command("offers <job>")
    .description("show a job's offers, and which ones count")
    .option("--wait <duration>", "how long to wait for offers", "20s")
    .action(lazyAction(async () => (await steps()).showOffers));

  command
    .command("open <job>")
    .description("choose providers, pay into the contract, and start the job")
    .option("--wait <duration>", "how long to wait for offers", "2m")
    .option("--offers <n>", "wait for at least this many offers, then take the cheapest (default: until no more come)")
    .option("-y, --yes", "pay without asking first")
    .action(lazyAction(async () => (await steps()).openJob));

  command
    .command("watch <job>")
    .description("follow a job until it's finished")
    .action(lazyAction(async () => (await steps()).watchJob));

  withOut(command.command("result <job>"))
    .description("get the result and check it against the chain")
    .option("--wait <duration>", "how long to wait for the result", "2m")
    .action(lazyAction(async () => (await steps()).fetchResult));

  command
    .command("certify <job>")
    .description("let others check a result, with quorate check FILE")
    .option("--show <what>", "what others see: result, program or everything (default: result; a terminal asks)")
    .option("--title <text>", "what the result is about. Checkers show it as your own, unchecked text")
    .option("--out <file>", "write it to a file")
    .action(lazyAction(async () => (await steps()).certifyJob));

  withDrawOptions(withRequestOptions(withPackageOptions(command.command("repeat <program>"))))
    .description("run a program for each month, week or day, and publish the results")
    .requiredOption("--publish <folder>", "folder for the page with all results")
    .requiredOption("--budget <amount>", "the most one period may cost, with all attempts")
    .option("--every <period>", "month, week or day", "month")
    .option("--from <day>", "a day in the first period (default: today)")
    .option("--show <what>", "what others see: result, program or everything (default: result)")
    .option("--wait <duration>", "how long to wait for offers", "2m")
    .option("-y, --yes", "pay without asking first")
    .addHelpText(
      "after",
      "\nWrite {period} in a file name, address or argument where the month, week or day goes: --data 'rewards/{period}.csv'. --label is the title of the page.",
    )
    .action(lazyAction(async () => (await steps()).repeatJob));

  const map = command.command("map [program]");
  withSecondPanelOptions(withRequestOptions(withPackageOptions(map)))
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
    .option("--check <percent>", "share of jobs to run again here, at random (default: 10)")
    .option("--wait <duration>", "how long to wait for offers", "2m")
    .option("--no-preview", "skip the free try")
    .option("-y, --yes", "start without asking first")
    .addHelpText(
      "after",
      "\nA task gets the cells of its line as arguments, column=value. In --arg, {column} is a cell and {file} a file name. The tasks of one job share its limits.",
    )
    .action(lazyAction(async () => (await steps()).mapJobs));
  // Everything else comes from the run that goes on.
  map.on("option:resume", () => {
    for (const name of ["price", "out"]) map.setOptionValue(name, map.getOptionValue(name) ?? "0");
  });

  command
    .command("settle <job>")
    .description("finish a job that others left unfinished on the chain")
    .action(lazyAction(async () => (await steps()).settleJob));
}
