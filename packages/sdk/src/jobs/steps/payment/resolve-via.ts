import { isSmartAccount } from "../../../chain/wallets/is-smart-account.ts";
import type { RequesterContext } from "../context.ts";
import type { PublishVia } from "../request/publish.ts";

/**
 * Chooses how providers learn of a request that names no way. Relays only verify a key's signature, so every other
 * requester announces on chain.
 */
export async function resolveVia(context: RequesterContext): Promise<PublishVia> {
  if (context.via !== undefined) return context.via;
  if (context.contract !== undefined) return "chain";
  return (await isSmartAccount(context.client)) ? "chain" : "relays";
}
