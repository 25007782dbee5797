import type { CreateConnectorFn } from "wagmi";
import type { SiteConfig } from "../../src/config.ts";
import { getLocalStorage } from "../lib/local-storage.ts";

/** Creates connectors for one network's session. */
export type CreateConnectors = () => readonly CreateConnectorFn[];

/** Loads the connectors that may connect without a press: a Safe's in a frame, and WalletConnect's if it's paired. */
export async function loadConnectors({ frameAncestors = [], walletConnect }: SiteConfig): Promise<CreateConnectors> {
  // wagmi keeps a pairing's chain IDs there until it ends.
  const isPaired = walletConnect && /\d/.test(getLocalStorage()?.getItem("wagmi.walletConnect.requestedChains") ?? "");
  const isFramed = parent !== window;
  if (!isPaired && !isFramed) return () => [];
  const { createSafeConnector, createWalletConnector } = await import("./remote-connectors.ts");
  return () => [
    ...(isFramed ? [createSafeConnector(frameAncestors)] : []),
    ...(isPaired ? [createWalletConnector(walletConnect)] : []),
  ];
}
