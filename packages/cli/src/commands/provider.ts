import { existsSync } from "node:fs";
import { join } from "node:path";
import { FatalError } from "@quorate/core";
import { type Command, Option } from "commander";
import { isSafe } from "../account/external-accounts.ts";
import { writeSafeFile } from "../account/safe-file.ts";
import { createSafeOption } from "../account/safe-option.ts";
import { depositOnce, planDeposit } from "../chain/deposit.ts";
import { reportResumed } from "../chain/pay-once.ts";
import { withRpcTimeout } from "../chain/rpc-timeout.ts";
import { chooseToken, readToken } from "../chain/token.ts";
import { action } from "../framework/action.ts";
import { chooseJobId } from "../job/store/saved-jobs.ts";
import { dataFolder, loadAgent, warnOfOldCopy } from "../provider/agent-config.ts";
import { agentCommand, requireProviderKey } from "../provider/agents.ts";
import { earnings } from "../provider/earnings.ts";
import { init } from "../provider/init.ts";
import { leaveJobMarket } from "../provider/leave.ts";
import { list } from "../provider/list.ts";
import { start } from "../provider/run.ts";
import { providerFolder, readProvider } from "../provider/settings.ts";
import { setup } from "../provider/setup.ts";
import { status } from "../provider/status.ts";
import { wouldTake } from "../provider/would-take.ts";
import { withGuidedOptions } from "../server/guided-setup.ts";
import { type InstallOptions, install, installCommand } from "../server/install-service.ts";
import { leaveCommand } from "../server/leave.ts";
import { stop } from "../server/running.ts";

/** How many journal entries are searched for a job ID prefix. */
const MAX_MATCHING_JOBS = 100_000;

/** `quorate provider`: runs jobs for payment. */
export function providerCommand(command: Command): void {
  withGuidedOptions(command.command("setup"))
    .description("become a provider, step by step. Run it again to see what's missing")
    .option("--name <text>", "name that requesters see")
    .option("--price <amount>", "your base price for a job. A running agent follows a change")
    .option(
      "--coin-rate <amount>",
      "what 1 ETH, or the chain's own coin, is worth in the token. Adds gas to your price",
    )
    .option(
      "--max-bond <amount>",
      "maximum bond per job (default: no change, or at first 200, 5 on a testnet, or at least four times your price)",
    )
    .option("--founding-provider <name=address...>", "founding providers for a new policy (default: the network's)")
    .addOption(createSafeOption())
    .action(action(setup));
  command
    .command("init")
    .description("create a provider's profile, policy and agent key")
    .requiredOption("--name <text>", "name that requesters see")
    .option("--url <url>", "your site, which proves the name with /.well-known/quorate.json")
    .option("--agent-key <name>", "name of the agent's key (default: the current one, or agent)")
    .option("--price <amount>", "your base price for a job, in a new policy (default: 1, or 0.1 on a testnet)")
    .option("--coin-rate <amount>", "what 1 ETH, or the chain's own coin, is worth in the token, in a new policy")
    .option("--max-bond <amount>", "maximum bond per job, in a new policy (default: 100, or 5 on a testnet)")
    .option("--health-port <port>", "port of the status page and metrics (default: the current one, or any free one)")
    .option("--force", "change the settings that you name, and keep the rest")
    .action(action(init));
  command
    .command("deposit <amount>")
    .description("deposit tokens for bonds")
    .option("--token <token>", "symbol or address of the token (default: the network's)")
    .addOption(createSafeOption())
    .action(
      action(async (context, amount: string, options: { token?: string }) => {
        const token = await chooseToken(context, options.token);
        const value = token.parse(amount, "The deposit");
        requireProviderKey(context);
        const owner = context.address();
        if (isSafe(context.home, owner)) {
          const step = await planDeposit(await context.reader(), token, value, owner);
          return await writeSafeFile(context, owner, "provider deposit", [step]);
        }
        const client = await context.signer();
        const paid = await depositOnce(context, client, token, value, client.account.address);
        context.output.result({ ...paid, amount: value }, [
          `Deposited ${token.format(value)} for bonds.`,
          `Transaction ${paid.hash}`,
          ...reportResumed(paid),
        ]);
      }),
    );
  command.addCommand(agentCommand());
  command
    .command("start")
    .description("take jobs until Ctrl-C, with JSON logs on standard error")
    .addOption(
      new Option("--isolation <kind>", "sandbox for this run (default: from setup)").choices(["bubblewrap", "process"]),
    )
    .action(action(start));
  command
    .command("stop")
    .description("stop taking jobs")
    .action(action((context) => stop(context, providerFolder(context.home))));
  leaveCommand(command).action(action(leaveJobMarket));
  installCommand(command).action(
    action((context, options: InstallOptions) =>
      install(context, { name: "provider", key: readProvider(context.home).agentKey }, options),
    ),
  );
  command
    .command("status")
    .description("show health, balances, track record and refused requests")
    .option("--token <token>", "symbol or address of the token (default: the network's)")
    .action(action(status));
  command
    .command("earnings")
    .description("show what you earned and paid, by week")
    .option("--csv <file>", "also write the table as CSV")
    .action(action(earnings));
  command
    .command("list")
    .description("list providers with their limits and prices")
    .option("--token <token>", "symbol or address of the token (default: the network's)")
    .action(action(list));
  command
    .command("explain <job>")
    .description("explain what happened in a job, and why you were or weren't paid")
    .action(
      action(async (context, job: string) => {
        const { home, output } = context;
        const { provider } = readProvider(home);
        await warnOfOldCopy(context);
        const { listKnownJobs, readExplanation } = await loadAgent();
        const data = dataFolder(home);
        const known = existsSync(join(data, "agent.db"))
          ? listKnownJobs(data, MAX_MATCHING_JOBS, `0x${job.replace(/^0x/i, "")}`).map(({ jobId }) => jobId)
          : [];
        const jobId = chooseJobId(known, job, "the agent's journal");
        const explanation = known.includes(jobId) ? readExplanation(data, provider, jobId) : undefined;
        if (explanation === undefined) {
          throw new FatalError(
            "JOB_UNKNOWN",
            `The agent's journal has no job ${jobId}. It didn't make an offer or take part. ` +
              "Check the ID and the state folder.",
          );
        }
        // Amounts are formatted in the token if its decimals are known from the chain or the cache.
        const { token: address } = explanation;
        const token =
          output.json || address === undefined
            ? undefined
            : await withRpcTimeout(readToken(context, address)).catch(() => undefined);
        const { summary, lines } = readExplanation(data, provider, jobId, token?.format) ?? explanation;
        output.result(explanation, [
          summary,
          ...lines.map(({ at, text }) => `${new Date(at * 1_000).toISOString()}  ${text}`),
        ]);
      }),
    );
  command
    .command("would-take <request>")
    .description("check whether your policy would take a request, by job ID or file")
    .action(action(wouldTake));
}
