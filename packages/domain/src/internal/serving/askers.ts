import type { Address } from "@quorate/core/internal";
import { getAddress } from "viem";
import type { DomainConfig } from "../config.ts";

/** Whether the provider answers an asker. Others get no one-time key, no consent page and no quote. */
export function servesAsker({ mode, allow, deny }: DomainConfig["askers"], asker: Address): boolean {
  const address = getAddress(asker);
  return !deny.includes(address) && (mode === "any" || allow.includes(address));
}
