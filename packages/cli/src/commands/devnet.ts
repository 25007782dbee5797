import { resolve } from "node:path";
import { FatalError } from "@quorate/core";
import type { Command } from "commander";
import { chooseToken } from "../chain/token.ts";
import { buildWebApp, isCheckout } from "../checkout.ts";
import { action } from "../framework/action.ts";
import { parsePorts } from "../input/ports.ts";
import { parseAddress, parseInteger } from "../input/units.ts";
import { getInstallation, requirePart } from "../parts.ts";
import { isLocal } from "../state/config.ts";

type DevnetOptions = {
  readonly port: string;
  readonly folder: string;
  readonly blockTime: string;
  readonly once?: boolean;
  readonly verbose?: boolean;
  readonly demo: boolean;
};

/** `quorate devnet`: a whole market on this machine. */
export function devnetCommand(command: Command): void {
  const start = command
    .command("start", { isDefault: true })
    .description("run a local chain, relays and providers until Ctrl-C")
    .option("--port <number>", "the chain's RPC port. The other services use the next five", "8545")
    .option("--folder <folder>", "folder for keys, data and logs. Each start replaces it", ".quorate/devnet")
    .option("--block-time <ms>", "milliseconds between blocks", "1000")
    .option("--once", "stop after the demo scenarios, with an error if one fails")
    .option("--verbose", "show every offer, vote and address")
    .option("--no-demo", "skip the demo scenarios");
  start.action(
    action(async ({ output, signal }, options: DevnetOptions) => {
      const port = parsePorts(options.port, "--port", 6);
      const blockTimeMs = parseInteger(options.blockTime, "--block-time", 1_000, 60_000);
      requirePart("market");
      // Imported lazily, because it pulls in Hardhat.
      const { runDevnet } = await import("@quorate/devnet");
      const { root } = getInstallation();
      const summary = await runDevnet(
        {
          folder: resolve(options.folder),
          port,
          blockTimeMs,
          once: options.once === true,
          withStories: options.demo,
          verbose: options.verbose,
          buildWebApp: isCheckout(root) ? (stopped) => buildWebApp(root, stopped) : undefined,
          out: output.json ? process.stderr : process.stdout,
        },
        signal,
      );
      if (summary !== undefined && output.json) output.result(summary, []);
    }),
  );
  command
    .command("fund [address]")
    .description("get test tokens and ether on the local market")
    .option("--amount <amount>", "amount of test tokens", "1000")
    .option("--token <token>", "symbol or address of the token (default: the network's)")
    .action(
      action(async (context, address: string | undefined, options: { amount: string; token?: string }) => {
        const account = address === undefined ? context.address() : parseAddress(address, "The account");
        const { name, network } = context.network();
        if (!isLocal(network)) {
          throw new FatalError(
            "USAGE_NETWORK",
            `Network "${name}" is chain ${network.chainId}, which has no test money. ` +
              "Choose a local market with --network. On a launched testnet, quorate join mints tokens.",
          );
        }
        const token = await chooseToken(context, options.token);
        const tokens = token.parse(options.amount, "--amount");
        const { createFaucet } = await import("@quorate/devnet/faucet");
        const ether = "1";
        await createFaucet(await context.publicClient(), token.address).fund([{ account, ether, tokens }]);
        context.output.result({ account, ether, tokens }, [`${account} got ${token.format(tokens)} and ${ether} ETH.`]);
      }),
    );
}
