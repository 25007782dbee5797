import { FatalError, isQuorateError } from "@quorate/core";
import { depositOrderFunds, getOrderBalance, withdrawOrderFunds } from "@quorate/sdk/internal/orders";
import { type Address, isAddressEqual, parseAbi } from "viem";
import { parseReceiver } from "../account/funds.ts";
import { requireNonZero } from "../chain/deposit.ts";
import { payOnce, reportResumed } from "../chain/pay-once.ts";
import { chooseToken } from "../chain/token.ts";
import type { Context } from "../framework/context.ts";
import { requireJobOrders } from "./job-orders.ts";
import { getOrderSigner } from "./signer.ts";

/** `quorate order deposit`. */
export async function deposit(
  context: Context,
  text: string,
  options: { readonly token?: string; readonly for?: string },
): Promise<void> {
  const jobOrders = requireJobOrders(context);
  const token = await chooseToken(context, options.token);
  const amount = token.parse(text, "The deposit");
  requireNonZero(amount);

  const account = options.for === undefined ? context.address() : parseReceiver(context, token, options.for, "--for");
  await requireUsableDeposit(context, jobOrders, account);

  const client = await getOrderSigner(context);
  const funds = { jobOrders, token: token.address, account };
  const what = ["order-deposit", jobOrders, token.address, account, String(amount)];
  const paid = await payOnce(
    context,
    client,
    what,
    async (hooks) => (await depositOrderFunds(client, { ...funds, amount, ...hooks })).hash,
  ).catch(asFinal);

  const balance = await getOrderBalance(client, funds);
  context.output.result({ ...paid, account, amount, balance }, [
    `Deposited ${token.format(amount)} for ${account}, whose balance for orders is now ${token.format(balance)}.`,
    `Transaction ${paid.hash}`,
    ...reportResumed(paid),
  ]);
}

const consumerAbi = parseAbi(["function jobOrders() view returns (address)"]);

/** A consumer can neither spend nor withdraw a balance in another order contract than its own. */
async function requireUsableDeposit(context: Context, jobOrders: Address, account: Address): Promise<void> {
  const client = await context.reader();
  const own = await client.public
    .readContract({ address: account, abi: consumerAbi, functionName: "jobOrders" })
    // A keeper, or a contract of another kind, has no such function.
    .catch(() => jobOrders);
  if (isAddressEqual(own, jobOrders)) return;

  const isPrevious = own.toLowerCase() === context.network().network.previousJobOrders?.toLowerCase();
  throw new FatalError(
    "USAGE_RECEIVER",
    `${account} orders from ${own}, so a deposit in ${jobOrders} would be lost. Nothing was sent. ` +
      (isPrevious ? "Add --previous." : "Check the address, the network and --previous."),
  );
}

/** `quorate order withdraw`. */
export async function withdraw(
  context: Context,
  text: string,
  options: { readonly token?: string; readonly to?: string },
): Promise<void> {
  const jobOrders = requireJobOrders(context);
  const token = await chooseToken(context, options.token);
  const typed = text === "all" ? undefined : token.parse(text, "The withdrawal");
  const to = options.to === undefined ? context.address() : parseReceiver(context, token, options.to, "--to");

  const client = await getOrderSigner(context);
  let amount = typed;
  const what = ["order-withdraw", jobOrders, token.address, to, String(typed ?? "all")];
  const paid = await payOnce(context, client, what, async (hooks) => {
    const balance = await getOrderBalance(client, { jobOrders, token: token.address, account: context.address() });
    if (balance === 0n) {
      throw new FatalError(
        "ORDER_FUNDS_MISSING",
        "Your key has no balance for orders. Nothing was sent. " +
          "To withdraw a consumer's balance, its funder calls withdrawOrderFunds(to, amount) on it.",
      );
    }

    amount ??= balance;
    requireNonZero(amount);
    if (amount > balance) {
      const message = `Your balance for orders is ${token.format(balance)}. Nothing was sent. Withdraw less, or all.`;
      throw new FatalError("ORDER_FUNDS_MISSING", message);
    }

    return (await withdrawOrderFunds(client, { jobOrders, token: token.address, to, amount, ...hooks })).hash;
  });

  context.output.result({ ...paid, to, amount }, [
    `Withdrew ${amount === undefined ? "all that was available" : token.format(amount)} to ${to}.`,
    `Transaction ${paid.hash}`,
    ...reportResumed(paid),
  ]);
}

/** A later attempt would find the same wallet balance. */
function asFinal(error: unknown): never {
  if (!isQuorateError(error, "TOKEN_BALANCE_TOO_LOW")) throw error;
  throw new FatalError(error.code, error.message, { details: error.details ?? {} });
}
