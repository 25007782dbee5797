import { shellWord } from "@quorate/core/internal";
import type { Address } from "viem";
import type { LocalMarket } from "../market.ts";

/** The `quorate network add` command that connects a user's own state folder to the local market. */
export function buildNetworkCommand(
  {
    rpc,
    deployment,
    relays,
    foundingProviders = [],
  }: Pick<LocalMarket, "rpc" | "foundingProviders"> & {
    readonly deployment: Pick<LocalMarket["deployment"], "chainId" | "market" | "jobOrders" | "token">;
    readonly relays: readonly { readonly url: string }[];
  },
  queryMarket: Address | undefined,
  app?: string,
): string {
  const options = {
    rpc,
    "chain-id": deployment.chainId,
    market: deployment.market,
    "query-market": queryMarket,
    "job-orders": deployment.jobOrders,
    token: deployment.token,
    app,
    confirmations: 1,
    "founding-provider": foundingProviders.map(({ name, provider }) => shellWord(`${name}=${provider}`)).join(" "),
    relay: relays.map(({ url }) => url).join(" "),
  };
  const words = Object.entries(options)
    .filter(([, value]) => value !== undefined)
    .map(([name, value]) => `--${name} ${value}`);
  return `network add local ${words.join(" ")}`;
}
