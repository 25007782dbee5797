import type { Address } from "@quorate/core/internal";
import type { OrderPorts } from "../runtime/agent-ports.ts";

/** The `JobOrders` contracts that the agent serves, in lowercase. */
export function listOrderContracts(ports: OrderPorts | undefined): readonly Address[] {
  const named = [ports?.jobOrders, ports?.previousJobOrders].filter((address) => address !== undefined);
  return named.map((address) => address.toLowerCase() as Address);
}

/** Whether the agent serves the contract at this address. */
export function isOrderContract(ports: OrderPorts | undefined, address: Address): boolean {
  return listOrderContracts(ports).includes(address.toLowerCase() as Address);
}
