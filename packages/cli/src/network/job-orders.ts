import { addDeploymentBlock, jobOrdersV1Build, matchesBuild } from "@quorate/sdk/internal/directory";
import type { Context } from "../framework/context.ts";
import type { Network } from "../state/config.ts";
import { type Deployments, openDeployments } from "./deployments.ts";
import { saveNetwork } from "./settings.ts";
import { creationCodes, describeUnconfirmed, verifyBytecode } from "./verify.ts";

/** Deploys `JobOrders` for a network's market, unless the network already has one. */
export async function addJobOrders(network: Network, { deploy }: Pick<Deployments, "deploy">): Promise<Network> {
  if (network.jobOrders !== undefined) return network;
  const { address, hash, block } = await deploy("order contract", creationCodes.jobOrders(network.market));
  return { ...addDeploymentBlock(network, block), jobOrders: address, jobOrdersDeployment: hash };
}

/**
 * Adds `JobOrders` to the selected network, whoever deployed its market, and verifies it.
 *
 * @throws What {@link verifyBytecode} throws.
 */
export async function deployJobOrders(context: Context, options: { readonly upgrade?: boolean } = {}): Promise<void> {
  const { name, network: saved } = context.network();
  const isOutdated = await hasVersion1(context, saved);
  if (isOutdated && !options.upgrade)
    context.output.warn(
      `The order contract is version 1. To add version 2: ${context.next("network deploy-orders --upgrade")}`,
    );

  const before = isOutdated && options.upgrade ? retireJobOrders(saved) : saved;
  const network = await addJobOrders(before, openDeployments(context));
  const doubt = describeUnconfirmed(network, await verifyBytecode(context, network));
  if (doubt !== undefined) context.output.warn(doubt);
  saveNetwork(context, name, network);
  context.output.result({ address: network.jobOrders, isNew: before.jobOrders === undefined }, [
    `The order contract is at ${network.jobOrders}.`,
    `Keepers need the new network file: ${context.next("network export")}`,
  ]);
}

async function hasVersion1(context: Context, { jobOrders }: Network): Promise<boolean> {
  if (jobOrders === undefined) return false;

  const client = await context.reader();
  return matchesBuild((await client.public.getCode({ address: jobOrders })) ?? "0x", jobOrdersV1Build);
}

function retireJobOrders({ jobOrders, jobOrdersDeployment, ...network }: Network): Network {
  return { ...network, previousJobOrders: jobOrders, previousJobOrdersDeployment: jobOrdersDeployment };
}
