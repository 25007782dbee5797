import { copyFileSync, existsSync, readFileSync, writeFileSync } from "node:fs";
import type { Address, Hex } from "viem";

/** The contract's constructor arguments, and its address once it's deployed. Hardhat and Foundry share it. */
export type Deployment = {
  readonly jobOrders: Address;
  readonly token: Address;
  readonly providers: readonly Address[];
  /** In base units. */
  readonly maxPrice: string;
  readonly programId: Hex;
  readonly funder: Address;
  readonly address: Address | null;
};

export function readDeployment(): Deployment {
  return JSON.parse(readFileSync("deployment.json", "utf8"));
}

export function writeDeployment(deployment: Deployment): void {
  // An earlier contract may still hold funds, so keep its address.
  const earlier = existsSync("deployment.json") ? readDeployment().address : null;
  if (earlier !== null) copyFileSync("deployment.json", `deployment-${earlier}.json`);

  writeFileSync("deployment.json", `${JSON.stringify(deployment, undefined, 2)}\n`);
}
