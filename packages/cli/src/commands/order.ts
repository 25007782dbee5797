import type { Command } from "commander";
import { lazyAction } from "../framework/action.ts";
import { runtimeNames } from "../package/runtime-names.ts";

const programs = () => import("../order/programs.ts");
const orders = () => import("../order/show.ts");
const funds = () => import("../order/funds.ts");
const keeper = () => import("../order/keep.ts");

/** `quorate order`: jobs that smart contracts order. */
export function orderCommand(command: Command): void {
  withProgramOptions(command.command("try <program>"))
    .description("run a program locally for free, on the input that a contract would send")
    .option("--input <hex>", "the input's bytes, or @FILE for a file with that hex")
    .option("--types <list>", 'Solidity types of the input, such as "uint256,address[]"')
    .option("--values <json>", "the input's values, as a JSON array. Put large numbers in quotes")
    .option("--returns <list>", "Solidity types to decode the result with")
    .action(lazyAction(async () => (await programs()).tryOrderProgram));

  withProgramOptions(command.command("publish <program>"))
    .description("publish a program on chain, and print the ID that contracts order it by")
    .option("--again", "publish it even if it's there, for endpoints that have pruned its event")
    .action(lazyAction(async () => (await programs()).publishProgram));

  command
    .command("list")
    .description("list the latest orders")
    .option("--consumer <address>", "only this contract's orders")
    .option("--limit <n>", "how many to list", "20")
    .action(lazyAction(async () => (await orders()).list));

  command
    .command("show <order>")
    .description("show an order's status, jobs, cost and result")
    .action(lazyAction(async () => (await orders()).show));

  command
    .command("deposit <amount>")
    .description("deposit tokens for a consumer's orders, or for a keeper's stakes")
    .option("--for <address>", "the consumer or the keeper's agent (default: your key). Only it can withdraw them")
    .option("--token <token>", "symbol or address of the token (default: the network's)")
    .action(lazyAction(async () => (await funds()).deposit));

  command
    .command("withdraw <amount>")
    .description("withdraw from your key's balance for orders, such as a keeper's fees. Use all for everything")
    .option("--to <address>", "recipient (default: your wallet)")
    .option("--token <token>", "symbol or address of the token (default: the network's)")
    .action(lazyAction(async () => (await funds()).withdraw));

  command
    .command("keep <order>")
    .description("carry an order to its end as its keeper: run and deliver it, or refund it if it has expired")
    .option("--provider <address>", "take the turn of this provider, whose agent your key is")
    .option("--max-lock <duration>", "the longest that the order may lock your stake (default: 7d)")
    .action(lazyAction(async () => (await keeper()).keep));

  command
    .command("retry <order>")
    .description("call an order's consumer again, after its callback failed")
    .action(lazyAction(async () => (await keeper()).retry));

  for (const onChain of command.commands.filter((each) => each.name() !== "try"))
    onChain.option("--previous", "use the order contract that the network had before its upgrade");
}

/** Adds the options that are part of a program's ID. */
function withProgramOptions(command: Command): Command {
  return command
    .option("--runtime <name>", `${runtimeNames} (default: from the file name)`)
    .option("--data <file...>", "files and folders the program can read, as path or name=path")
    .option("--shared <name...>", "large files of the program to store on relays instead of on chain")
    .option("--arg <text...>", "arguments for the program")
    .option("--env <name=value...>", "environment variables for the program")
    .option("--wall-time <duration>", "maximum run time (default: 60s)")
    .option("--memory <size>", "maximum memory (default: 256M, or 512M for Python and Ruby)")
    .option("--output <size>", "maximum size of the result (default and maximum: 64K)")
    .option(
      "--fuel <units>",
      "maximum fuel, a count of computing steps (default: 100 billion per minute of --wall-time)",
    );
}
