import { Argument, type Command } from "commander";
import { lazyAction } from "../framework/action.ts";

const TEMPLATES = ["lender", "backend", "consumer", "rewards", "mcp"];

/** `quorate create`: starts a project from a template. */
export function createCommand(command: Command): void {
  const about =
    "a site that checks incomes, a service that runs jobs, a contract that orders them, a payout from a Safe, or an " +
    "MCP server";
  command
    .addArgument(new Argument("<template>", about).choices(TEMPLATES))
    .argument("<folder>", "a new or empty folder")
    .action(lazyAction(async () => (await import("../create/create-project.ts")).createProject));
}
