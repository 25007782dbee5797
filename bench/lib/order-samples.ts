// A small program for orders, and a way to choose an order's first keeper.
import type { Address, Hex, Package } from "@quorate/core/internal";
import {
  getOrderId,
  type Order,
  type OrderProgram,
  toOrderProgram,
  withAbiHelpers,
} from "@quorate/sdk/internal/orders";
import { packageScript } from "@quorate/sdk/jobs";
import { encodeAbiParameters } from "viem";

const script = `import { readInput, writeResult } from "./quorate-abi.js";
const [count] = readInput("uint256");
if (count === 0n) throw new Error("nothing to add up");
let sum = 0n;
for (let n = 1n; n <= count; n++) sum += n * n;
writeResult("uint256", [sum]);`;

/** Adds up the squares from 1 to its input, and fails for 0. */
export function getSquaresPackage(): Package {
  return withAbiHelpers(packageScript({ script, limits: { outputBytes: 32, wallTimeMs: 20_000 } }) as Package);
}

export const squares: OrderProgram = toOrderProgram(getSquaresPackage());

export function encodeNumber(value: number | bigint): Hex {
  return encodeAbiParameters([{ type: "uint256" }], [BigInt(value)]);
}

/** The right result for an input, by the closed formula. */
export function getSumOfSquares(input: Hex): Hex {
  const count = BigInt(input);
  return encodeNumber((count * (count + 1n) * (2n * count + 1n)) / 6n);
}

/** Finds a timeout, from the order's own upward, with which a provider has the first turn. */
export function findTimeout(order: Order, first: Address): number {
  const { providers } = order.terms;
  for (let { timeout } = order.terms; ; timeout++) {
    const orderId = getOrderId({ ...order, terms: { ...order.terms, timeout } });
    if (providers[Number(BigInt(orderId) % BigInt(providers.length))]?.toLowerCase() === first.toLowerCase())
      return timeout;
  }
}
