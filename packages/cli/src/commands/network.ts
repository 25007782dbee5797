import { FatalError } from "@quorate/core";
import { endpointName } from "@quorate/core/internal";
import type { Command } from "commander";
import { createSafeOption } from "../account/safe-option.ts";
import { action, lazyAction } from "../framework/action.ts";
import { type Context, reloadContext } from "../framework/context.ts";
import { omitUndefined } from "../framework/omit-undefined.ts";
import type { ExportOptions } from "../network/export.ts";
import { PUBLIC_RPC, withChainOptions, withWebOptions } from "../network/options.ts";
import type { DeployOptions } from "../network/plan.ts";
import type { NetworkOptions } from "../network/settings.ts";
import { writeConfig } from "../state/config.ts";

/** `quorate network`: selects the chain, market and relays. */
export function networkCommand(command: Command): void {
  withChain(command.command("add <name>"))
    .description("add a network, or change its settings")
    .option("--file <file>", "network file from whoever deployed the market. Its contracts are checked")
    .option("--chain-id <id>", "chain ID (default: from the first RPC endpoint)")
    .option("--market <address>", "address of the JobMarket (default: the chain's known deployment)")
    .option("--query-market <address>", "address of the QueryMarket (default: the chain's known deployment)")
    .option("--job-orders <address>", "address of JobOrders, through which contracts order jobs")
    .option(
      "--verifier <circuit=hash...>",
      "code hashes of more verifiers to accept. Compare them with the published ones first",
    )
    .option(
      "--verification-key <circuit=file...>",
      "published keys of such verifiers, by circuit or code hash: proofs are checked against them",
    )
    .option("--relay <url...>", "relay URLs")
    .option("--app <url>", "the web app for checks at data providers without a consent page (default: a relay's)")
    .option("--beacon-relay <url...>", "relays of the drand beacon, for draws (default: its public ones)")
    .option("--from-block <number>", "the market's deployment block (default: detected)")
    .option(
      "--agreement <number>",
      "RPC endpoints that must agree when your money or data is at stake (default: 2). Use 1 if you run your own",
    )
    .action(
      action(async (context, name: string, options: NetworkOptions) => {
        const { addNetwork, warnIfNoJobMarket } = await import("../network/settings.ts");
        const { describeFounders } = await import("../network/founders.ts");
        const network = await addNetwork(context, name, options);
        // A file's contracts were checked, and with an explicit chain ID this works offline.
        if (options.market !== undefined && (options.file ?? options.chainId) === undefined)
          await warnIfNoJobMarket(context, network);
        context.output.result({ name, ...hideKeys(network) }, [
          `Network ${name}: market ${network.market} on chain ${network.chainId}.`,
          ...describeFounders(network),
          ...(options.maxFee === undefined
            ? []
            : [`You sign fees of up to ${network.maxFeeGwei} gwei per unit of gas.`]),
        ]);
      }),
    );

  command
    .command("use <name>")
    .description("choose the default network")
    .action(
      action(async ({ config, home, output }, name: string) => {
        if (!Object.hasOwn(config.networks, name)) {
          throw new FatalError(
            "CONFIG_UNKNOWN_NETWORK",
            `There is no network "${name}". Known: ${Object.keys(config.networks).join(", ") || "none"}. ` +
              "Choose one of them, or add it.",
          );
        }
        writeConfig(home, { ...config, network: name });
        output.result({ network: name }, [`Commands now work on ${name}.`]);
      }),
    );

  command
    .command("list")
    .description("list your networks")
    .action(
      action(async ({ config, output }) => {
        output.result(
          {
            default: config.network,
            networks: Object.fromEntries(Object.entries(config.networks).map(([name, each]) => [name, hideKeys(each)])),
          },
          Object.keys(config.networks).length === 0
            ? ["No network yet. Join a market with: quorate join LINK"]
            : Object.entries(config.networks).map(
                ([name, { chainId, market, relays, foundingProviders = [] }]) =>
                  `${name === config.network ? "*" : " "} ${name}  chain ${chainId}  market ${market}  ` +
                  `${relays.length} relays  ${foundingProviders.length} founding providers`,
              ),
        );
      }),
    );

  withChain(command.command("deploy [name]"))
    .description("deploy a new market, and write its network file for others to join")
    .option("--ceremony <folder>", "finished trusted setup ceremony, needed for queries (default: jobs only)")
    .option("--relay <url...>", "public URLs of the relays")
    .option("--start-relay <port>", "then run a relay on this machine until Ctrl-C")
    .option("--public-rpc <url...>", PUBLIC_RPC)
    .option("--out <file>", "network file to write (default: NAME.network.json)")
    .option("-y, --yes", "pay without asking first")
    .action(
      action(async (context, name: string | undefined, options: DeployOptions) =>
        (await import("../network/deploy.ts")).deploy(context, name, options),
      ),
    );

  command
    .command("deploy-draws [name]")
    .description("deploy the registries of draws and links' results. Otherwise their first use does")
    .action(
      action(async (typed, name: string | undefined) => {
        const { deployRegistry } = await import("../network/draw-registry.ts");
        const context = switchNetwork(typed, name);
        const registry = await deployRegistry(context);
        context.output.result(registry, [`The draw registry is at ${registry.address}.`]);
      }),
    );

  command
    .command("deploy-orders [name]")
    .description("add the order contract to a network that lacks it, so that contracts can order jobs")
    .option("--upgrade", "add the current version next to an older one, which keepers go on serving")
    .action(
      action(async (typed, name: string | undefined, options: { readonly upgrade?: boolean }) =>
        (await import("../network/job-orders.ts")).deployJobOrders(switchNetwork(typed, name), options),
      ),
    );

  withWebOptions(command.command("export [name]"))
    .description("print the network file for others to join")
    .option("--public-rpc <url...>", PUBLIC_RPC)
    .option("--web", "print the web app's config.json instead")
    .option("--site <folder>", "write the whole web app instead, for any static host")
    .action(
      action(async (typed, name: string | undefined, options: ExportOptions) =>
        (await import("../network/export.ts")).exportNetwork(switchNetwork(typed, name), options),
      ),
    );

  command
    .command("admit")
    .argument("[member...]", 'addresses, or "NAME=ADDRESS" for a founder (default: all who have joined, after asking)')
    .description("vote to add or remove founders and members. On a testnet, also give the members gas")
    .option("--remove <address...>", "members to take off the list")
    .option("-y, --yes", "don't ask about the members that you name")
    .addOption(createSafeOption())
    .action(lazyAction(async () => (await import("../launch/admit.ts")).admit));

  command
    .command("vote")
    .argument("[id]", "the proposal to vote for (default: list the open ones)")
    .description("as a founder, vote for a change of the founders, members or query keys")
    .option("--ceremony <folder>", "the ceremony of the proposal's keys. Without a proposal, propose its keys")
    .option("--explain <data>", "only say what a vote changes, from the data of a Safe's transaction")
    .option("--withdraw", "take back your open vote")
    .option("-y, --yes", "vote without asking first")
    .addOption(createSafeOption())
    .action(lazyAction(async () => (await import("../launch/vote.ts")).vote));

  command
    .command("adopt")
    .description("as the launcher of a 0.3.0 market, list it on its chain and hand it over to its founders")
    .option("-y, --yes", "don't ask first")
    .action(lazyAction(async () => (await import("../launch/adopt.ts")).adopt));

  command
    .command("check")
    .description("show what works and what to fix: endpoints, relays, providers, keys and clocks")
    .option("--job", "also pay for one small job")
    .option("-y, --yes", "pay without asking first")
    .action(lazyAction(async () => (await import("../diagnosis/check-network.ts")).checkNetwork));

  command
    .command("verify-bytecode [name]")
    .description("verify that the network's contracts match this version")
    .option("--rpc <url...>", "JSON-RPC URLs to check against (default: the network's)")
    .action(
      action(async (context, name: string | undefined, { rpc }: Pick<NetworkOptions, "rpc">) => {
        const { describeUnconfirmed, verifyBytecode } = await import("../network/verify.ts");
        const { requireUrls } = await import("../network/file.ts");
        requireUrls(rpc, "--rpc");
        const network = { ...switchNetwork(context, name).network().network, ...omitUndefined({ rpc }) };
        const findings = await verifyBytecode(context, network);
        const doubt = describeUnconfirmed(network, findings);
        if (doubt !== undefined) throw new FatalError("BYTECODE_UNCHECKED", `${doubt}`);
        const hashes = Object.entries(network.verifiers ?? {}).map(
          ([circuit, all]) => `  ${circuit}  ${all.join(" ")}`,
        );
        context.output.result({ findings, verifiers: network.verifiers }, [
          ...findings.map(
            ({ contract, address, confirmedBy }) =>
              `${address} is the ${contract}, confirmed by ${confirmedBy === 1 ? "1 RPC endpoint" : `${confirmedBy} RPC endpoints`}.`,
          ),
          ...(hashes.length === 0 ? [] : ["Compare the verifiers' code hashes with the ceremony's:", ...hashes]),
        ]);
      }),
    );
}

/** The command's context, switched to the given network. */
function switchNetwork(context: Context, network: string | undefined): Context {
  return reloadContext(context, omitUndefined({ network }));
}

function withChain(command: Command): Command {
  return withChainOptions(command).option(
    "--founding-provider <name=address...>",
    'providers that newcomers are asked to trust, and the SDK trusts by default, or "none"',
  );
}

/** An RPC URL may hold an API key. */
function hideKeys<Network extends { readonly rpc: readonly string[] }>(network: Network): Network {
  return { ...network, rpc: network.rpc.map(endpointName) };
}
