// Free plans of large RPC vendors, as documented: daily allowance and cost per request.

import type { NodeRules } from "@quorate/testkit";
import { ALCHEMY_ERRORS, QUICKNODE_ERRORS } from "./endpoints.ts";

export type Plan = {
  readonly name: string;
  /** Daily credits, or a thirtieth of a monthly allowance. */
  readonly creditsOfDay: number;
  readonly rules: NodeRules;
};

export const plans: readonly Plan[] = [
  {
    name: "Infura",
    creditsOfDay: 3_000_000,
    rules: {
      creditsPerSecond: 500,
      credits: { eth_getLogs: 255, eth_getBlockReceipts: 1_000, eth_chainId: 5, other: 80 },
    },
  },
  {
    name: "Alchemy",
    creditsOfDay: 1_000_000,
    rules: {
      creditsPerSecond: 500,
      windowSeconds: 10,
      logRange: 10,
      says: ALCHEMY_ERRORS,
      credits: { eth_getLogs: 60, eth_call: 26, eth_chainId: 0, other: 20 },
    },
  },
  {
    name: "QuickNode",
    creditsOfDay: 333_333,
    rules: { perSecond: 15, logRange: 5, says: QUICKNODE_ERRORS, credits: { other: 20 } },
  },
];
