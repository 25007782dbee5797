import type { Command } from "commander";
import { lazyAction } from "../framework/action.ts";
import { withDrawOptions, withPackageOptions, withRequestOptions } from "../job/options.ts";
import { withOutOptions } from "../job/save-result.ts";
import { withSecondPanelOptions } from "../job/second-panel.ts";

const steps = () => import("../job/actions.ts");
const runs = () => import("../job/run.ts");

const VERBOSE = ["--verbose", "show every offer, address and transaction"] as const;

/** `quorate job`: from a program to a verified result. */
export function jobCommand(command: Command): void {
  withOutOptions(withPackageOptions(command.command("preview <program>")))
    .description("try a program here for free, just as providers will run it")
    .action(lazyAction(async () => (await import("../job/result.ts")).previewJob));

  withDrawOptions(withRequestOptions(withPackageOptions(command.command("request <program>"))))
    .description("encrypt program and data, and ask providers for offers")
    .option(...VERBOSE)
    .action(lazyAction(async () => (await runs()).requestJob));

  withSecondPanelOptions(
    withOutOptions(withDrawOptions(withRequestOptions(withPackageOptions(command.command("run <program>"))))),
  )
    .description("do it all in one go: try, request, pay, wait, get the result")
    .option("--wait <duration>", "how long to wait for offers", "2m")
    .option("--no-preview", "skip the free try, and the check of the result against it")
    .option("--offers <n>", "wait for at least this many offers, then take the cheapest (default: until no more come)")
    .option("-y, --yes", "pay without asking first")
    .option(...VERBOSE)
    .action(lazyAction(async () => (await runs()).runProgram));

  withOutOptions(command.command("resume <job>"))
    .description("continue a stopped job run, up to its result")
    .option("--wait <duration>", "how long to wait for offers", "2m")
    .option("-y, --yes", "pay without asking first")
    .option(...VERBOSE)
    .action(lazyAction(async () => (await runs()).resumeJob));

  command
    .command("list")
    .description("list your jobs with their stage and cost, also without a network")
    .action(lazyAction(async () => (await import("../job/list.ts")).listJobs));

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
    .option(...VERBOSE)
    .action(lazyAction(async () => (await runs()).openJob));

  command
    .command("watch <job>")
    .description("follow a job until it's finished")
    .option(...VERBOSE)
    .action(lazyAction(async () => (await steps()).watchJob));

  withOutOptions(command.command("result <job>"))
    .description("get the result and check it against the chain")
    .option(
      "--wait <duration>",
      "how long to wait for the result before computing it here (default: 1m, or 15s after a local run)",
    )
    .option(...VERBOSE)
    .action(lazyAction(async () => (await runs()).fetchResult));

  command
    .command("certify <job>")
    .description("let others check a result, with quorate check FILE")
    .option("--show <what>", "what others see: result, program or everything (default: result; a terminal asks)")
    .option("--title <text>", "what the result is about. Checkers show it as your own, unchecked text")
    .option("--out <file>", "write it to a file")
    .action(lazyAction(async () => (await runs()).certifyJob));

  withSecondPanelOptions(withDrawOptions(withRequestOptions(withPackageOptions(command.command("repeat <program>")))))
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
  // With --resume, the required options come from the saved run.
  map.on("option:resume", () => {
    for (const name of ["price", "out"]) map.setOptionValue(name, map.getOptionValue(name) ?? "0");
  });

  command
    .command("settle <job>")
    .description("finish a job that others left unfinished on the chain")
    .action(lazyAction(async () => (await steps()).settleJob));
}
