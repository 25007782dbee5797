// Options that several commands share.
import type { Command } from "commander";

/** What an operator chooses for the web app. */
export type WebOptions = {
  readonly publicRpc?: readonly string[] | undefined;
  readonly walletconnectProject?: string | undefined;
  readonly frameAncestor?: readonly string[] | undefined;
  readonly paymaster?: string | undefined;
};

export const PUBLIC_RPC = "JSON-RPC URLs to publish. Anyone can see and use them";

export function withChainOptions(command: Command): Command {
  return command
    .option("--rpc <url...>", "JSON-RPC URLs")
    .option("--rpc-batch <calls>", "maximum calls per RPC batch (default: detected)")
    .option("--rpc-rate <calls>", "maximum RPC calls per second (default: detected)")
    .option("--rpc-blocks <blocks>", "maximum block range per log query (default: detected)")
    .option("--confirmations <number>", "blocks to wait before acting on an event")
    .option("--max-fee <gwei>", "maximum fee per gas (default: depends on the chain, 200 for an unknown one)")
    .option(
      "--token <tokens>",
      "symbols or addresses, such as USDC,DAI. Amounts are in the first unless you name another",
      (more: string, before?: string) => (before === undefined ? more : `${before},${more}`),
    );
}

export function withWebOptions(command: Command): Command {
  return command
    .option("--walletconnect-project <id>", "web app: WalletConnect project ID, so that wallet apps can connect")
    .option("--frame-ancestor <origin...>", "web app: origins that may frame the app, such as https://app.safe.global")
    .option("--paymaster <url>", "web app: ERC-7677 service that pays the gas of wallets that take one");
}
