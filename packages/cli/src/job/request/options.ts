import { JOB_DEFAULTS } from "@quorate/sdk/internal/jobs";
import { type Command, Option } from "commander";
import { withTableOptions } from "../../input/table-options.ts";
import { toDurationFlag } from "../../input/units.ts";
import { runtimeNames } from "../../package/runtime-names.ts";

/** Adds the options for the program, its input and its limits. */
export function withPackageOptions(command: Command): Command {
  command
    .option("--project", "give a script only what python or node would, so that an export is no result")
    .option("--runtime <name>", `${runtimeNames} (default: from the file name)`)
    .option("--data <file...>", "files and folders the program can read, as path or name=path")
    .option("--origin <recipe...>", "JSON recipes of data to fetch from a chain or a job, which others can check")
    .option("--origin-rpc <url...>", "more JSON-RPC URLs for --origin: archive endpoints, or another chain's")
    .option("--stdin <file>", "file for its standard input, as path or name=path")
    .option("--arg <text...>", "arguments for the program")
    .option("--set <name=value...>", "settings of a ready program. See quorate program show NAME")
    .option("--column <name=column...>", "what a ready program's columns are called in your table")
    .option("--where <name=value...>", "count only the rows with these values, such as Status=Paid")
    .option("--mapping <file>", "confirmed mapping of a ready program's table, so that nothing is guessed")
    .option("--env <name=value...>", "environment variables for the program")
    .option(
      "--wall-time <duration>",
      "maximum run time (default: 60s, or up to 10m if the preview needs it. 10m for job map)",
    )
    .option(
      "--memory <size>",
      "maximum memory (default: 256M, 512M for Python and Ruby, or up to 2G if the preview needs it)",
    )
    .option("--output <size>", "maximum output (default: 4M, or up to 64M if the preview needs it)")
    .option(
      "--fuel <units>",
      "maximum fuel, a count of computing steps (default: 100 billion per minute of --wall-time)",
    )
    .addHelpText(
      "after",
      "\nThe result is private, but anyone can see whether the program failed. " +
        "To answer yes or no, print it and exit with 0 either way.",
    );
  return withTableOptions(command);
}

/** Adds the options for a job's panel, price and deadlines. */
export function withRequestOptions(
  command: Command,
  { needsPrice = false }: { readonly needsPrice?: boolean } = {},
): Command {
  if (needsPrice) command.requiredOption("--price <amount>", "maximum price per provider");
  else command.option("--price <amount>", "maximum price per provider (default: from the providers' published prices)");

  command
    .option("--token <token>", "symbol or address of the token to pay in (default: the network's)")
    .option("--bond <amount>", "bond that each provider puts at stake (default: the price)")
    .option("--seats <n>", "number of providers that run the job and vote on its result", String(JOB_DEFAULTS.seats))
    .option("--quorum <q>", "number of results that must match (default: more than half)")
    .option("--spares <n>", "standby providers that replace late ones", String(JOB_DEFAULTS.spares))
    .option("--shadows <n>", "providers that run it without a vote", String(JOB_DEFAULTS.shadows));
  const settlementFee = new Option(
    "--settlement-fee <amount>",
    "fee for whoever sends the settlement transaction (default: its gas, and at least 5% of the suggested price)",
  );
  const noResultFee = new Option(
    "--no-result-fee <percent>",
    "share of the price that a provider gets if the job ends without a result (default: 10, or up to 50 to cover gas)",
  );
  // `job map --resume` reads options from disk under these keys.
  settlementFee.attributeName = () => "carrierFee";
  noResultFee.attributeName = () => "callout";
  // Commander treats every --no-… as a negation, but this one takes a value.
  noResultFee.negate = false;
  return command
    .addOption(settlementFee)
    .addOption(noResultFee)
    .option(
      "--standby <percent>",
      "share of the price for a spare that wasn't needed",
      String(JOB_DEFAULTS.standbyBps / 100),
    )
    .option(
      "--commit-window <duration>",
      "deadline for providers to commit to a result (default: by the job's limits, usually 24m, and 1h in a batch)",
    )
    .option(
      "--reveal-window <duration>",
      "time for providers to reveal their results (default: by the chain, 31m to 35m, and 1h in a batch)",
    )
    .option(
      "--offer-window <duration>",
      "how long the request stays valid for offers and payment",
      toDurationFlag(JOB_DEFAULTS.offerWindow),
    )
    .option(
      "--welcome-newcomers",
      "also hire up to two providers you don't trust: they can read the job, but not decide it",
    )
    .option("--accept-probation", "let providers on probation vote")
    .option("--set-votes", "let providers sign all commitments as one set, which saves gas (default: where it's safe)")
    .option("--no-set-votes", "have each provider sign its own commitment")
    .option("--callback <address>", "contract to call when the job settles")
    .option("--callback-gas <units>", `gas for that call (default: ${JOB_DEFAULTS.callbackGas})`)
    .option(
      "--via <way>",
      "where to publish the request: relays, chain or both (default: relays, or chain for a smart account)",
    )
    .option("--label <text>", "private label for the job (default: the program's name)")
    .option("--public", "let everyone read the program, data and result");
}

/** Adds the options of a draw without a typed seed. */
export function withDrawOptions(command: Command): Command {
  return command
    .option(
      "--announce <name>",
      "public name of a draw, as announced to its participants. Your account gets one draw per name",
    )
    .addOption(
      new Option(
        "--seed-from <source>",
        "source of a draw's seed (default: beacon, which is drand on real chains)",
      ).choices(["beacon", "block"]),
    );
}

/** Sets the option `defaultTerms`. A release may change these defaults, so a repeated command doesn't depend on them. */
export function noteDefaultTerms(command: Command): void {
  const flags = Object.entries({ seats: "seats", spares: "spares", shadows: "shadows", standbyBps: "standby" });
  const terms = flags.filter(([, flag]) => command.getOptionValueSource(flag) === "default").map(([term]) => term);
  command.setOptionValue("defaultTerms", terms);
}
