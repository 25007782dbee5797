import type { Policy } from "@quorate/agent/internal";
import type { Address } from "@quorate/core/internal";
import { getOrderBalance, getOrderStake, getOrderState } from "@quorate/sdk/internal/orders";
import { formatUnits } from "viem";
import { readToken } from "../chain/token.ts";
import type { Context } from "../framework/context.ts";
import { dataFolder, loadAgent } from "./agent-config.ts";

/** A keeper's balance in one token, in base units. */
export type KeeperFunds = {
  readonly token: Address;
  readonly balance: bigint;
  /** What to deposit, so that it can open the jobs of its waiting orders, or any at all. */
  readonly missing: bigint;
  readonly orders: number;
};

/** Reads the agent's balances for stakes, if its policy makes it a keeper. */
export async function readKeeperStatus(
  context: Context,
  policy: Policy | undefined,
  account: Address,
): Promise<{ readonly funds: readonly KeeperFunds[]; readonly lines: readonly string[] } | undefined> {
  const { jobOrders, previousJobOrders } = context.network().network;
  if (!policy?.keeper?.enabled) return undefined;
  if (jobOrders === undefined) return { funds: [], lines: ["Keeper    can't work: the network has no order contract"] };
  const [client, { getKeeperLimits, readKeptOrders }] = await Promise.all([context.reader(), loadAgent()]);
  const kept = readKeptOrders(dataFolder(context.home));
  const [funds, lines]: [KeeperFunds[], string[]] = [[], []];
  for (const token of Object.keys(policy.tokens) as Address[]) {
    const orders = kept.filter(({ order }) => order.terms.token.toLowerCase() === token);
    const balance = await getOrderBalance(client, { jobOrders, token, account });
    let missing = balance === 0n ? (getKeeperLimits(policy, token)?.suggestedStake ?? 0n) : 0n;
    for (const { orderId, order } of orders) {
      const shortfall = getOrderStake(order.terms) - balance;
      if (shortfall > missing && (await getOrderState(client, { jobOrders, orderId })).status === "waiting")
        missing = shortfall;
    }
    const { format, decimals } = await readToken(context, token);
    const fix = context.next(`order deposit ${formatUnits(missing, decimals)} --for ${account} --token ${token}`);
    const label = (funds.length === 0 ? "Keeper" : "").padEnd(10);
    const count = `${orders.length} ${orders.length === 1 ? "order" : "orders"}`;
    const advice = missing > 0n ? `. That's too little: ${fix}` : "";
    lines.push(`${label}${count} under way, ${format(balance)} for stakes${advice}`);
    funds.push({ token, balance, missing, orders: orders.length });

    if (previousJobOrders === undefined) continue;
    const previous = await getOrderBalance(client, { jobOrders: previousJobOrders, token, account });
    lines.push(`${"".padEnd(10)}${format(previous)} for stakes in the previous order contract`);
  }
  return { funds, lines };
}
