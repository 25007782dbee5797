import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { type Abi, type Address, createWalletClient, type Hex, http } from "viem";
import { root } from "../../../../scripts/lib/workspace.ts";
import type { JobMarket } from "./local-market.ts";

/** Deploys a contract account (ERC-1271). */
export async function deployAccount({ client, rpc }: JobMarket, owner: Address): Promise<Address> {
  const file = join(root, "artifacts/test/contracts/harness/ContractAccount.sol/ContractAccount.json");
  const { abi, bytecode } = JSON.parse(readFileSync(file, "utf8")) as { abi: Abi; bytecode: Hex };
  const unlocked = createWalletClient({ transport: http(rpc) });
  const [account] = (await unlocked.getAddresses()) as [Address];
  const hash = await unlocked.deployContract({ abi, bytecode, args: [owner], account, chain: null });
  const { contractAddress } = await client.waitForTransactionReceipt({ hash });
  assert.ok(contractAddress);
  return contractAddress;
}
