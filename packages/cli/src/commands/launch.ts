import { type Command, Option } from "commander";
import { createSafeOption } from "../account/safe-option.ts";
import { lazyAction } from "../framework/action.ts";
import { PUBLIC_RPC, withChainOptions, withWebOptions } from "../network/options.ts";

const PUBLIC_URL = "public URL of your server, such as https://market.example (default: no change)";
const WEB_RPC = `${PUBLIC_RPC} (default: the chain's public one)`;

/** `quorate launch` */
export function launchCommand(command: Command): void {
  withChainOptions(command.argument("<network>", "a known chain, such as base-sepolia, or a name of your own"))
    .option("--url <url>", PUBLIC_URL)
    .option("--public-rpc <url...>", WEB_RPC)
    .option("--ceremony <folder>", "finished ceremony (default: test keys on a testnet, and no queries elsewhere)")
    .option("-y, --yes", "pay without asking first")
    .action(lazyAction(async () => (await import("../launch/launch.ts")).launch));
}

/** `quorate join` */
export function joinCommand(command: Command): void {
  command
    .argument("<link>", "the market's link, from any member with a server")
    .option("--rpc <url...>", "your own JSON-RPC URLs, which verify the contracts")
    .option("--agreement <number>", "RPC endpoints that must agree (default: 2). Use 1 if you run your own")
    .addOption(new Option("--provider", "set up a provider, and run its agent").conflicts("dataProvider"))
    .option("--data-provider <definition>", "set up a data provider for this dataset, and run its agent")
    .option("--name <text>", "name that others see")
    .option("--price <amount>", "your price for a job or an answer")
    .option("--coin-rate <amount>", "what the gas coin is worth in the market's token")
    .option("--deposit <amount>", "target balance for bonds")
    .option("--records <file>", "a data provider's records to import")
    .option("--url <url>", "a data provider's public URL")
    .option("--port <number>", "a data provider's port behind a TLS proxy (default: 7500, or no change)")
    .option("--service", "run the agent as a systemd service (default at a terminal, with the usual state folder)")
    .option("--no-service", "run the agent until Ctrl-C")
    .option("--no-start", "only set up the agent")
    .option("-y, --yes", "pay without asking first. It never confirms the founders")
    .action(lazyAction(async () => (await import("../launch/join.ts")).join));
}

/** `quorate serve` */
export function serveCommand(command: Command): void {
  command
    .option("--url <url>", PUBLIC_URL)
    .option("--host <address>", "address to listen on (default: 127.0.0.1 behind a TLS proxy, or from the URL)")
    .option("--port <number>", "port to listen on (default: 7400 behind a TLS proxy, or from the URL)")
    .option("--public-rpc <url...>", WEB_RPC)
    .addOption(createSafeOption());
  withWebOptions(command).action(lazyAction(async () => (await import("../launch/serve.ts")).serve));
}

/** `quorate compose` */
export function composeCommand(command: Command): void {
  command
    .argument("[folder]", "folder for the project (default: quorate-NETWORK)")
    .action(lazyAction(async () => (await import("../launch/compose.ts")).compose));
}
