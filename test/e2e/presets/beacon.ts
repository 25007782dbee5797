// A public chain accepts only drand's own signatures. So a draw is backdated, until a published round decides it.
import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { drawRegistryAbi } from "@quorate/abi";
import { DRAW_REGISTRY } from "@quorate/sdk/internal/draws";
import { concat, keccak256, numberToHex, pad } from "viem";
import type { Anvil } from "../../integration/chain/anvil.ts";
import type { Scope } from "./chain.ts";

/** A round of quicknet, published by the League of Entropy (https://drand.love). */
export const ROUND = {
  round: 657_413,
  signature: "b713718a38ae728dfd477991af2822e08d2f305e47718cef9f7848ce4050e7be41076862b98fad56e91a6b85b89cd97b",
} as const;
const ROUND_TIME = 1_694_775_603n;

/** Starts a beacon relay that has only {@link ROUND}, and returns its URL. */
export async function startBeaconRelay(t: Scope): Promise<string> {
  const server = createServer((_, response) => response.end(JSON.stringify(ROUND))).listen(0, "127.0.0.1");
  t.after(() => void server.close());
  await once(server, "listening");
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

/** Moves the chain's only commitment back in time, and keeps its delay. */
export async function backdateDraw(anvil: Pick<Anvil, "public" | "rpc">): Promise<void> {
  const registry = { address: DRAW_REGISTRY, abi: drawRegistryAbi } as const;
  const [event] = await anvil.public.getContractEvents({ ...registry, fromBlock: 0n, strict: true });
  const { account, nameKey } = event?.args ?? assert.fail("no draw was committed");
  const [, committedAt, seedTime, number] = await anvil.public.readContract({
    ...registry,
    functionName: "commitments",
    args: [account, nameKey],
  });

  // `commitments` is in slot 1, and a commitment's second word packs these three.
  const slot = BigInt(keccak256(concat([nameKey, keccak256(concat([pad(account), pad("0x01")]))]))) + 1n;
  const word = (number << 128n) | (ROUND_TIME << 64n) | (ROUND_TIME - (seedTime - committedAt));
  await anvil.rpc("anvil_setStorageAt", DRAW_REGISTRY, numberToHex(slot), numberToHex(word, { size: 32 }));
}
