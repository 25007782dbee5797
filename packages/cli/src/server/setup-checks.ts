// Checks that all guided setups share.

import { viemBlockSource } from "@quorate/chain";
import { type Address, endpointName, FatalError, RetryableError } from "@quorate/core/internal";
import { limitSignal } from "@quorate/sdk/internal";
import { MAX_CLOCK_SKEW_S } from "@quorate/wire/internal";
import { describeEndpointFailure } from "../chain/rpc-clients.ts";
import type { Context } from "../framework/context.ts";
import { getRelayClient } from "../network/relay-client.ts";
import { isLocal } from "../state/config.ts";

/** The timeout for one RPC endpoint or relay. */
const TIMEOUT_MS = 15_000;

/**
 * Fails before anything is signed if the market doesn't exist.
 *
 * @param option - The flag that corrects it.
 * @throws FatalError `USAGE_NETWORK`; RetryableError `NODE_UNREACHABLE`
 */
export async function requireMarket(context: Context, market: Address, option: string): Promise<void> {
  const node = await context.publicClient();
  if ((await node.getCode({ address: market })) !== undefined) return;
  throw new FatalError(
    "USAGE_NETWORK",
    `There's no market at ${market} on chain ${context.network().network.chainId}. Nothing was sent. ` +
      `Run this command again with the right address after ${option}.`,
  );
}

/**
 * Checks each RPC endpoint. An unreachable one is only a warning as long as `needed` others respond.
 *
 * @returns The problems, as sentences without a final period.
 */
export async function findRpcProblems(context: Context, needed = 1): Promise<readonly string[]> {
  const { rpc, rpcLimits: limits, chainId } = context.network().network;
  const signal = limitSignal(context.signal, TIMEOUT_MS);
  const readChainId = (url: string): Promise<number> => viemBlockSource(url, { limits }).chainId(signal);
  const served = await Promise.all(rpc.map((url) => readChainId(url).catch(describeEndpointFailure)));
  context.signal.throwIfAborted();

  const problems: string[] = [];
  for (const [n, name] of rpc.map(endpointName).entries()) {
    if (typeof served[n] === "string") context.output.warn(`The RPC endpoint ${name} doesn't work. ${served[n]}`);
    else if (served[n] !== chainId)
      problems.push(
        `The RPC endpoint ${name} serves chain ${served[n]}, not ${chainId}. Name your endpoints again with --rpc`,
      );
  }
  const good = served.filter((id) => id === chainId).length;
  if (good < needed)
    problems.push(`You have ${good} of the ${needed} working RPC endpoints that you need. Name more with --rpc`);
  return problems;
}

/**
 * Compares this machine's clock with those of the relays, or else with the newest block.
 *
 * @returns As {@link findRpcProblems}.
 */
export async function findClockProblems(context: Context): Promise<readonly string[]> {
  const { network } = context.network();
  const off = (behindS: number): string =>
    `${Math.round(Math.abs(behindS) / 60)} minutes ${behindS > 0 ? "behind" : "ahead"}`;
  if (network.relays.length > 0) {
    const relays = getRelayClient(context);
    await relays.status({ signal: context.signal });
    const behindS = relays.clockBehindS?.();
    if (behindS !== undefined) return [`Set the clock: it's ${off(behindS)}`];
  }
  // A local chain's clock may have been set by a test.
  if (isLocal(network)) return [];
  const { timestamp } = await (await context.publicClient()).getBlock();
  const behindS = Number(timestamp) - Date.now() / 1_000;
  if (Math.abs(behindS) <= MAX_CLOCK_SKEW_S) return [];
  if (behindS > 0) return [`Set the clock: it's ${off(behindS)}`];
  // Some chains only produce a block when there is a transaction.
  context.output.warn(
    `Your clock is ${off(behindS)} of the newest block. Check the clock, and whether your RPC endpoint is up to date.`,
  );
  return [];
}

/**
 * Ends a setup with the problems that are left for the operator, if there are any.
 *
 * @param what - What doesn't work yet, as a sentence without a final period.
 * @throws RetryableError `SETUP_INCOMPLETE`
 */
export function requireNoProblem(what: string, problems: readonly string[]): void {
  if (problems.length === 0) return;
  throw new RetryableError("SETUP_INCOMPLETE", `${what}. ${problems.join(". ")}. Then run this command again.`);
}
