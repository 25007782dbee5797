import type { Connector } from "wagmi";
import { isBurner } from "./burner.ts";

/** Whether a wallet is part of this browser. Any other kind of connector may pass its signatures to a server. */
export async function isLocalWallet(connector: Connector): Promise<boolean> {
  if (isBurner(connector)) return true;
  if (connector.type !== "injected") return false;

  // A bridge to a remote wallet can announce itself like an extension.
  const { isWalletConnect, isSafe } = Object(await connector.getProvider());
  return isWalletConnect !== true && isSafe !== true;
}
