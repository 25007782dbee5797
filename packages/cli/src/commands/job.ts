import { type Command, Option } from "commander";
import { lazyAction } from "../framework/action.ts";
import { withTableOptions } from "../input/table-options.ts";
import { noteDefaultTerms, withDrawOptions, withPackageOptions, withRequestOptions } from "../job/request/options.ts";
import { withSecondPanelOptions } from "../job/request/second-panel.ts";
import { withOutOptions } from "../job/result/save-result.ts";

const steps = () => import("../job/actions.ts");
const starts = () => import("../job/run/start.ts");
const runs = () => import("../job/run/run.ts");

const EVIDENCE = [
  "--evidence",
  "fail if the proof of who agreed and when can't be had (default: warn, and leave it out)",
] as const;
const WAIT = ["--wait <duration>", "how long to wait for offers (default: 2m, or more on a slow chain)"] as const;
const VERBOSE = ["--verbose", "show every offer, address and transaction"] as const;

/** `quorate job`: from a program to a verified result. */
export function jobCommand(command: Command): void {
  withOutOptions(withPackageOptions(command.command("preview <program>")))
    .description("run a program or a link's job locally for free, as providers would")
    .action(lazyAction(async () => (await import("../job/result/preview-job.ts")).previewJob));

  const rules = withPackageOptions(command.command("rules <program>"))
    .description("print a hash of everything but a job's data, to publish beforehand")
    .option("--announce <name>", "also cover this draw's name, your account and the chain")
    .action(lazyAction(async () => (await import("../job/request/rules.ts")).showRules));
  for (const option of rules.options) if (option.name().startsWith("origin")) option.hideHelp();

  withTableOptions(command.command("announce <program> [name]"))
    .description("make one link that shows a draw's or a count's rules now, and its result later")
    .option("--set <name=value...>", "settings of the ready program. See quorate program show NAME")
    .option("--mapping <file>", "confirmed mapping of its table, so that nothing is guessed")
    .option("--out <file>", "save the link's file, with its results so far")
    .addHelpText(
      "after",
      "\nWith a link or its file in place of the program, it gives that link to the servers again, which renews it or " +
        "puts it back. To run a link's job: quorate job run LINK --data FILE",
    )
    .action(lazyAction(async () => (await import("../job/link/announce.ts")).announceJob));

  // A later `job open --yes` pays up to this price, so somebody has to have chosen it.
  withDrawOptions(withRequestOptions(withPackageOptions(command.command("request <program>")), { needsPrice: true }))
    .description("encrypt the program and data, and ask providers for offers")
    .option(...VERBOSE)
    .action(lazyAction(async () => (await starts()).requestJob));

  withSecondPanelOptions(
    withOutOptions(withDrawOptions(withRequestOptions(withPackageOptions(command.command("run <program>"))))),
  )
    .description("run a whole job: preview, request, pay, wait and get the result. With a link, publish it there")
    .addOption(
      new Option(
        "--show <what>",
        "what a link shows besides the result (default: everything for secret ballots and lists without contact details)",
      ).choices(["program", "everything"]),
    )
    .option(...WAIT)
    .option("--no-preview", "skip the local preview, and comparing the result with it")
    .option("--offers <n>", "wait for at least this many offers, then take the cheapest (default: until no more come)")
    .option("-y, --yes", "pay without asking first")
    .option(...VERBOSE)
    .hook("preAction", noteDefaultTerms)
    .action(lazyAction(async () => (await starts()).runProgram));

  withOutOptions(command.command("resume <job>"))
    .description("resume an interrupted job run, and get its result")
    .option(...WAIT)
    .option("-y, --yes", "pay without asking first")
    .option(...VERBOSE)
    .action(lazyAction(async () => (await runs()).resumeJob));

  command
    .command("list")
    .description("list your jobs with their stage and cost. Works offline")
    .action(lazyAction(async () => (await import("../job/run/list.ts")).listJobs));

  command
    .command("offers <job>")
    .description("show a job's offers, and which are eligible")
    .option("--wait <duration>", "how long to wait for offers", "20s")
    .option(...VERBOSE)
    .action(lazyAction(async () => (await steps()).showOffers));

  command
    .command("cancel <job>")
    .description("cancel an unpaid request, so that providers release their offers")
    .action(lazyAction(async () => (await import("../job/run/cancel.ts")).cancel));

  command
    .command("open <job>")
    .description("choose providers, pay into escrow and start the job")
    .option(...WAIT)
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
      "how long to wait for the result before computing it locally (default: until finality, plus a minute or two)",
    )
    .option(...VERBOSE)
    .action(lazyAction(async () => (await runs()).fetchResult));

  command
    .command("certify <job>")
    .description("create a certificate that others can verify with quorate check")
    .option("--show <what>", "what others see: result, program or everything (default: result; a terminal asks)")
    .option("--title <text>", "what the result is about. Verifiers show it as your unverified claim")
    .option(...EVIDENCE)
    .option("--out <file>", "file for the certificate")
    .action(lazyAction(async () => (await runs()).certifyJob));

  withSecondPanelOptions(withDrawOptions(withRequestOptions(withPackageOptions(command.command("repeat <program>")))))
    .description("run a program for each month, week or day, and publish the results")
    .requiredOption("--publish <folder>", "folder for the page with all results")
    .requiredOption("--budget <amount>", "maximum cost per period, including retries")
    .option("--every <period>", "month, week or day", "month")
    .option("--from <day>", "a day in the first period (default: today)")
    .option("--show <what>", "what others see: result, program or everything (default: result)")
    .option(...EVIDENCE)
    .option(...WAIT)
    .option("-y, --yes", "pay without asking first")
    .option(...VERBOSE)
    .addHelpText(
      "after",
      "\nWrite {period} in a file name, address or argument where the month, week or day goes: " +
        "--data 'rewards/{period}.csv'. --label is the title of the page.",
    )
    .action(lazyAction(async () => (await steps()).repeatJob));

  const map = command.command("map [program]");
  withSecondPanelOptions(withRequestOptions(withPackageOptions(map)))
    .description("run a program once per table row or file")
    .requiredOption("--out <folder>", "folder for the results. Run the same command again to continue")
    .option("--resume", "resume the last run with its original options")
    .option("--retry", "keep the results in --out, and run only the tasks that failed")
    .option(
      "--each <table>",
      "table with one task per row, or a folder or glob with one task per file, such as 'scans/*.txt'",
    )
    .option("--each-file <file...>", "files to run as one task each")
    .option("--per-job <n>", "tasks in one job (default: as many as fit, up to 100)")
    .option("--check <percent>", "share of jobs to spot-check locally (default: 10)")
    .option(...WAIT)
    .option("--no-preview", "skip the local preview")
    .option("-y, --yes", "start without asking first")
    .addHelpText(
      "after",
      "\nA task gets the cells of its row as arguments, column=value. " +
        "In --arg, {column} is a cell and {file} a file name. The tasks of one job share its limits.",
    )
    .action(lazyAction(async () => (await steps()).mapJobs));
  // With --resume, the folder comes from the saved run.
  map.on("option:resume", () => {
    if (map.getOptionValue("out") === undefined) map.setOptionValueWithSource("out", ".", "default");
  });

  // Only what was typed can contradict the saved options.
  map.hook("preAction", () => {
    if (map.getOptionValue("resume") !== true) return;
    for (const name of Object.keys(map.opts())) {
      if (map.getOptionValueSource(name) === "default") map.setOptionValue(name, undefined);
    }
  });

  command
    .command("settle <job>")
    .description("settle a job on chain if no one else has")
    .action(lazyAction(async () => (await steps()).settleJob));
}
