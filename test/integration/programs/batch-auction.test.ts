// The clearing program of contracts/examples/BatchAuction.sol, in the sandbox.
import assert from "node:assert/strict";
import { join } from "node:path";
import { describe, it } from "node:test";
import { runPackage } from "@quorate/sandbox";
import { toOrderProgram, withAbiHelpers, withOrderInput } from "@quorate/sdk/internal/orders";
import { loadProgram } from "@quorate/sdk/node";
import { bytesToBigInt, encodeAbiParameters, hexToBytes, parseAbiParameters, zeroAddress } from "viem";
import { root } from "../../../scripts/lib/workspace.ts";

type Bid = readonly [quantity: number, amount: bigint];

async function clear(supply: number, bids: readonly Bid[]): Promise<bigint> {
  const source = { program: join(root, "contracts/examples/batch-auction.py"), limits: { outputBytes: 32 } };
  const program = toOrderProgram(withAbiHelpers(await loadProgram(source)));
  const rows = bids.map((bid) => [zeroAddress, ...bid] as const);
  const input = encodeAbiParameters(parseAbiParameters("uint16,(address,uint16,uint80)[]"), [supply, rows]);
  const result = await runPackage(withOrderInput(program, hexToBytes(input)));
  assert.ok(result.kind === "ok", JSON.stringify(result));
  return bytesToBigInt(result.output);
}

function sumWinners(bids: readonly Bid[], winners: bigint): Bid {
  const won = bids.filter((_, index) => (winners >> BigInt(index)) & 1n);
  return won.reduce(([sold, revenue], [quantity, amount]) => [sold + quantity, revenue + amount], [0, 0n]);
}

describe("the batch auction's program", () => {
  it("earns as much as the best of all subsets", async () => {
    const bids = Array.from({ length: 12 }, (_, n): Bid => [((n * 37) % 23) + 1, BigInt(((n * n * 53) % 97) + 1)]);
    for (const supply of [23, 60]) {
      const subsets = Array.from({ length: 2 ** 12 }, (_, set) => sumWinners(bids, BigInt(set)));
      const best = Math.max(...subsets.filter(([sold]) => sold <= supply).map(([, revenue]) => Number(revenue)));
      const [sold, revenue] = sumWinners(bids, await clear(supply, bids));
      assert.ok(sold <= supply);
      assert.equal(Number(revenue), best);
    }
  });

  it("has no winners without bids", async () => {
    assert.equal(await clear(10, []), 0n);
  });

  it("clears the largest auction within the default limits, and gives ties to earlier bids", async () => {
    const bids = Array.from({ length: 256 }, (): Bid => [40, 2n ** 80n - 1n]);
    assert.equal(await clear(10_000, bids), 2n ** 250n - 1n);
  });
});
