import { formatGasMoney } from "@quorate/chain/internal";
import { FatalError, type Hex, pause, RetryableError, ZERO_ADDRESS } from "@quorate/core/internal";
import { toContractError } from "@quorate/sdk/internal";
import { decodeOrderError, type KeeperCall } from "@quorate/sdk/internal/orders";
import type { OutboxItem } from "@quorate/service/internal";
import type { AgentState } from "../journal/state.ts";
import { getRequiredGasBalance } from "../offers/judge-request.ts";
import { liveOffers, openJobs, sumCallbackGas } from "../offers/request-facts.ts";
import type { AgentPorts, OrderPorts } from "../runtime/agent-ports.ts";
import { readFullGasPrice } from "../runtime/chain-reader.ts";

/** The outbox has 16 transactions in flight, and the rest are for votes. */
const MAX_PENDING = 4;
const QUEUE_POLL_MS = 250;
/** A call that isn't mined by then is canceled, so that it can't hold up later nonces. */
const MAX_PENDING_S = 600;

/** What sending needs. */
export type SenderPorts = Pick<AgentPorts, "outbox" | "reader" | "policy" | "provider" | "domain"> & {
  readonly client: OrderPorts["client"];
  readonly getState: () => AgentState;
};

/** Lists the keeper's pending transactions, or those for one order. */
export function listPendingCalls({ outbox }: Pick<AgentPorts, "outbox">, orderId = ""): readonly OutboxItem[] {
  return outbox.pending().filter(({ key }) => key.startsWith(`order:${orderId}`));
}

/**
 * Sends a keeper's call through the agent's outbox, without using the room or the gas that votes need.
 *
 * @param admit Called last before the call can cost gas. If it throws, nothing is sent.
 * @throws RetryableError `INSUFFICIENT_GAS_FUNDS`, `TRANSACTION_REJECTED`; the decoded revert.
 */
export async function sendThroughOutbox(
  ports: SenderPorts,
  orderId: Hex,
  { step, to, data, validUntil = Number.POSITIVE_INFINITY }: KeeperCall,
  signal: AbortSignal,
  admit?: () => void,
): Promise<{ readonly hash: Hex }> {
  const { outbox, reader, client, getState } = ports;
  const [gas, balance, gasPrice] = await Promise.all([
    client.public.estimateGas({ account: outbox.address, to, data }).catch((error: unknown) => {
      throw toContractError(error);
    }),
    reader.gasBalance(outbox.address),
    readFullGasPrice(reader),
  ]);

  while (listPendingCalls(ports).length >= MAX_PENDING) await pause(QUEUE_POLL_MS, signal);
  requireSpareGas(ports, Number(gas), balance, gasPrice);
  admit?.();

  const key = `order:${orderId}:${step}:${crypto.randomUUID()}`;
  const now = getState().horizons?.head.timestamp ?? 0;
  const context = { gas: Number(gas) };
  outbox.enqueue({ key, to, data, validUntil: Math.min(validUntil, now + MAX_PENDING_S), context });

  const { status, item, reason } = await outbox.wait(key, signal);
  if (status === "mined") return { hash: item.minedHash as Hex };
  if (reason?.data !== undefined) throw decodeOrderError(reason.data);

  if (reason?.code === "OUTCOME_UNKNOWN") throw new RetryableError("TRANSACTION_UNKNOWN", reason.message);

  const message = `The transaction to ${step} had no effect. ${reason?.message ?? ""}`.trimEnd();
  throw status === "reverted"
    ? new FatalError("TRANSACTION_REVERTED", message)
    : new RetryableError("TRANSACTION_REJECTED", message);
}

/** A transaction that the account can't pay for would block every later one. */
function requireSpareGas(ports: SenderPorts, gas: number, balance: bigint, gasPrice: bigint): void {
  const { policy, provider, outbox, domain } = ports;
  const state = ports.getState();
  const jobs = openJobs(state.jobs.values(), provider);
  const offers = liveOffers(state, ZERO_ADDRESS);
  // Anyone can get an offer, so as for new offers, their number only counts up to the policy's limit.
  const count = jobs.length + Math.min(offers.count, policy.maxLiveOffers) + 1;
  const forVotes = getRequiredGasBalance(policy, count, sumCallbackGas(jobs), gasPrice);

  const pending = listPendingCalls(ports).reduce((sum, { context }) => sum + (context as { gas: number }).gas, gas);
  // A transaction reserves more than it uses, in both gas and price.
  const needed = forVotes + 3n * BigInt(pending) * gasPrice;
  if (balance >= needed) return;

  const money = (wei: bigint): string => formatGasMoney(domain.chainId, wei);
  throw new RetryableError(
    "INSUFFICIENT_GAS_FUNDS",
    `${outbox.address} has ${money(balance)}, and needs ${money(needed)} to keep orders besides voting. ` +
      "Send it more: quorate provider setup --gas AMOUNT",
  );
}
