import type { Command } from "commander";
import type { Context } from "../framework/context.ts";
import { parsePort } from "../input/ports.ts";

export type InitOptions = {
  readonly name: string;
  readonly identifier?: string;
  readonly privacyUrl?: string;
  readonly contact?: string;
  readonly verifier?: readonly string[];
  readonly price?: string;
  readonly coinRate?: string;
  readonly bond?: string;
  readonly window?: string;
  readonly grace: string;
  readonly agentKey?: string;
  readonly valid: string;
  readonly reserve?: string;
  readonly host?: string;
  readonly port?: string;
  readonly healthPort?: string;
  readonly prover?: string;
  readonly ceremony?: string;
  readonly token?: string;
};

/** Defaults for a new data provider. Later runs keep the saved value unless the option is given again. */
export const defaults = {
  window: "1h",
  agentKey: "domain-agent",
  host: "127.0.0.1",
  port: "7500",
  thresholdsPerAsker: 3,
  maxRecordAgeS: 5_184_000, // 60 days
} as const;

export function withDataProviderOptions(command: Command): Command {
  return command
    .option("--identifier <text>", 'the kind of ID number in your records, such as "tax number" (default: no change)')
    .option("--privacy-url <url>", "your privacy notice, which the consent page links to (default: no change)")
    .option("--contact <address>", "email address or URL where people reach you (default: no change)")
    .option("--verifier <circuit=address...>", "verifier contracts, by circuit (default: the network's)")
    .option(
      "--ceremony <folder>",
      "the trusted setup ceremony that produced them, on a real chain (default: no change)",
    )
    .option("--price <amount>", "price of an answer. A running agent follows a change (default: 1, or no change)")
    .option("--coin-rate <amount>", "what 1 ETH, or the chain's own coin, is worth in the token, for net earnings")
    .option("--bond <amount>", "what you lose if you don't answer in time (default: 1, or no change)")
    .option("--window <duration>", "time to answer (default: 1h, or no change)")
    .option(
      "--grace <duration>",
      "how long a replaced Merkle root can still be queried. You can't change this later",
      "1h",
    )
    .option(
      "--agent-key <name>",
      "name of the agent's key. A new name replaces it (default: domain-agent, or no change)",
    )
    .option("--valid <duration>", "how long the agent may sign for you", "90d")
    .option("--reserve <amount>", "part of your balance that the agent can never use (default: no change)")
    .option("--prover <path>", "rapidsnark's prover, which is faster, or built-in (default: no change)")
    .option(
      "--host <address>",
      "address to listen on. Put a proxy with TLS in front (default: 127.0.0.1, or no change)",
    )
    .option("--port <number>", "port, or 0 for any free one (default: 7500, or no change)");
}

export function resolveHealthAddress({ output }: Context, known: unknown, { healthPort }: InitOptions): unknown {
  if (healthPort === undefined) return known ?? { host: defaults.host, port: 0 };
  return {
    host: defaults.host,
    ...(known as object | undefined),
    port: parsePort(output, healthPort, "--health-port"),
  };
}

/** The saved listen address, overridden by the options. */
export function resolveListenAddress(
  { output }: Context,
  known: unknown,
  { host, port }: InitOptions,
): { readonly host: string; readonly port: number } {
  const before = { host: defaults.host, port: Number(defaults.port), ...(known as object | undefined) };
  return {
    ...before,
    ...(host === undefined ? {} : { host }),
    ...(port === undefined ? {} : { port: parsePort(output, port, "--port") }),
  };
}
