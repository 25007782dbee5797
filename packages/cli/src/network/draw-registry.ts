import type { Address } from "@quorate/core/internal";
import { DRAW_REGISTRY, deployDrawRegistry } from "@quorate/sdk/internal/draws";
import { deployResultRegistry, RESULT_REGISTRY } from "@quorate/sdk/internal/links";
import { showSending } from "../chain/show-waits.ts";
import type { Context } from "../framework/context.ts";

/**
 * Deploys the draw registry and the registry of links' results, unless the chain already has them.
 *
 * @throws FatalError `DRAW_REGISTRY_MISSING` if it can't get its fixed address on this chain.
 */
export async function deployRegistry(
  context: Context,
): Promise<{ readonly address: Address; readonly isNew: boolean }> {
  const { output, signal } = context;
  const { confirmations } = context.network().network;
  const client = await context.signer();
  showSending(context, "deploying the draw registry, unless it's there");
  const isNew = await context.sending(() => deployDrawRegistry(client, { signal, confirmations }));
  if (isNew) output.step(`deployed the draw registry at ${DRAW_REGISTRY}`);

  const isResultRegistryNew = await context.sending(() => deployResultRegistry(client, { signal, confirmations }));
  if (isResultRegistryNew) output.step(`deployed the result registry at ${RESULT_REGISTRY}`);
  return { address: DRAW_REGISTRY, isNew };
}
