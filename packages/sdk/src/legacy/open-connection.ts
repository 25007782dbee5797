import { bindConnection, type Connection } from "../connect/connect.ts";
import type { ConnectionContext } from "../connect/context.ts";
import type { FrontEndCalls } from "../connect/front-end.ts";
import type { NetworkClients } from "../directory/network-clients.ts";

/** @deprecated Use {@link bindConnection}. */
export function openConnection(
  context: Omit<ConnectionContext, "clients"> & { readonly connection: NetworkClients },
): FrontEndCalls & Connection {
  return bindConnection({ ...context, clients: context.connection });
}
