// An order pins its program's package, so today's keepers and providers have to run what the last release published.
import assert from "node:assert/strict";
import { jobOrdersAbi } from "@quorate/abi";
import { depositOrderFunds, placeOrder } from "@quorate/sdk/internal/orders";
import { keyAccountFrom } from "@quorate/service/internal";
import { until } from "@quorate/testkit";
import type { Address, Hex } from "viem";
import { generatePrivateKey } from "viem/accounts";
import { createFaucet } from "../../../packages/devnet/src/faucet.ts";
import { createSigningClient } from "../../../packages/devnet/src/keys.ts";
import type { LocalMarket } from "../../../packages/devnet/src/market.ts";
import { dollars } from "../../../packages/devnet/src/organizations.ts";
import { encodeNumber } from "../../lib/order-samples.ts";

export const DOUBLE = `import { readInput, writeResult } from "./quorate-abi.js";
writeResult("uint256", [2n * readInput("uint256")[0]]);`;

/**
 * Orders {@link DOUBLE} from these providers.
 *
 * @throws AssertionError if the order isn't delivered with the right result.
 */
export async function orderDouble(market: LocalMarket, programId: Hex, providers: readonly Address[]): Promise<void> {
  const { rpc, client, deployment } = market;
  const { token } = deployment;
  const jobOrders = deployment.jobOrders as Address;

  const account = keyAccountFrom(generatePrivateKey());
  const consumer = createSigningClient({ rpc, client, ...deployment, account });
  await createFaucet(client, token).fund([{ account: account.address, ether: "10", tokens: dollars(1_000) }]);
  await depositOrderFunds(consumer, { jobOrders, token, amount: dollars(1_000) });

  const terms = {
    ...{ token, providers, seats: 2, quorum: 2, spares: 0, callbackGas: 100_000 },
    ...{ maxPrice: dollars(150), bond: dollars(15), keeperFee: dollars(10) },
    ...{ commitWindow: 600, revealWindow: 60, turn: 20, timeout: 86_400 },
  };
  const { orderId } = await placeOrder(consumer, { jobOrders, programId, input: encodeNumber(21), terms });

  const filter = { address: jobOrders, abi: jobOrdersAbi, eventName: "OrderDelivered", fromBlock: 0n } as const;
  const findDelivery = async () => (await client.getContractEvents({ ...filter, args: { orderId } }))[0];
  const { args } = await until(findDelivery, { timeoutMs: 300_000, everyMs: 500, what: "the order's delivery" });
  assert.equal(args.result, encodeNumber(42));
}
