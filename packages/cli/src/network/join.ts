import { FatalError } from "@quorate/core";
import { isAddressEqual } from "viem";
import { listNetworkTokens, readToken } from "../chain/token.ts";
import { type Context, createContext } from "../framework/context.ts";
import type { Network } from "../state/config.ts";
import { describeKeys } from "./ceremony.ts";
import { describeUnconfirmed, verifyBytecode } from "./verify.ts";

/**
 * Checks a network file against the chain, and shows what the user is about to trust.
 *
 * @returns The network, starting at its deployment block.
 * @throws FatalError `USAGE_NETWORK`, `USAGE_TOKEN`, and what {@link verifyBytecode} throws.
 */
export async function checkNetworkFile(
  { config, home, output, signal }: Pick<Context, "config" | "home" | "output" | "signal">,
  name: string,
  network: Network,
  options: { readonly rpc?: readonly string[]; readonly fromBlock?: string },
): Promise<Network> {
  const context = createContext({ home, json: output.json }, output, signal, { name, network });
  const doubt = describeUnconfirmed(network, await verifyBytecode(context, network));
  if (doubt === undefined) output.step("checked the bytecode of its contracts");
  else output.warn(doubt);
  if (options.rpc === undefined && !Object.hasOwn(config.networks, name))
    output.warn("You rely on the RPC endpoints that the file names. Choose your own with --rpc.");
  for (const address of listNetworkTokens(network))
    output.step(`token ${(await readToken(context, address)).symbol} at ${address}`);
  for (const line of await describeKeys(network)) output.warn(line);
  if (network.relays.length > 0) output.step(`relays: ${network.relays.join(", ")}`);
  else output.warn(`The file names no relays, and jobs need one. Add it: quorate network add ${name} --relay URL`);
  const earlier = Object.hasOwn(config.networks, name) ? (config.networks[name]?.foundingProviders ?? []) : undefined;
  const added = (network.foundingProviders ?? []).filter(
    ({ provider }) => earlier?.every((known) => !isAddressEqual(known.provider, provider)) === true,
  );
  if (added.length > 0)
    output.warn(
      `The file adds founding providers: ${added.map(({ provider }) => provider).join(", ")}. ` +
        "Existing policies and trust lists stay as they are.",
    );

  const node = await context.publicClient();
  const hash = options.fromBlock === undefined ? network.deployments?.market : undefined;
  const receipt = hash && (await node.getTransactionReceipt({ hash }).catch(() => undefined));
  if (receipt !== undefined) return { ...network, fromBlock: Number(receipt.blockNumber) };
  if (network.fromBlock <= (await node.getBlockNumber().catch(() => network.fromBlock))) return network;
  throw new FatalError(
    "USAGE_NETWORK",
    `The market can't have begun at block ${network.fromBlock}: the chain isn't there yet. ` +
      "Name the right one with --from-block.",
  );
}
