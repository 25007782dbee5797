// The on-chain side of `quorate account`.
import { formatGasMoney } from "@quorate/chain/internal";
import { type Address, FatalError } from "@quorate/core/internal";
import {
  claimQuarantine,
  encodeClaimQuarantine,
  encodeWithdraw,
  getAccount,
  getFunds,
  getStanding,
  withdraw,
} from "@quorate/sdk/internal/actions";
import { isAddressEqual } from "viem";
import { depositOnce, planDeposit, requireNonZero } from "../chain/deposit.ts";
import { payOnce, reportResumed } from "../chain/pay-once.ts";
import { chooseToken, listNetworkTokens, readToken, type Token } from "../chain/token.ts";
import type { Context } from "../framework/context.ts";
import { parseAddress, parseInteger } from "../input/units.ts";
import { isSafe } from "./external-accounts.ts";
import { listKeyNames, readKeyAddress } from "./key-files.ts";
import { writeSafeFile } from "./safe-file.ts";

/** `account show` */
export async function showAccount(
  context: Context,
  address: string | undefined,
  options: { token?: string },
): Promise<void> {
  const owner = address === undefined ? context.address() : parseAccount(context, address, "The account");
  const token = await chooseToken(context, options.token);
  const client = await context.reader();
  const queryMarket = context.network().network.queryMarket;
  const [ether, funds, queries, standing] = await Promise.all([
    client.public.getBalance({ address: owner }),
    getFunds(client, { token: token.address, account: owner }),
    queryMarket === undefined
      ? undefined
      : getAccount({ ...client, market: queryMarket }, { token: token.address, account: owner }),
    getStanding(client, { provider: owner }),
  ]);
  const others = options.token === undefined ? await readOtherFunds(context, owner) : [];

  const more = others.length === 0 ? {} : { otherTokens: others.map(({ amounts }) => amounts) };
  context.output.result({ address: owner, token: token.address, ether, ...funds, queries, ...more, standing }, [
    `Address   ${owner}`,
    `Gas       ${formatGasMoney(client.chainId, ether)}`,
    `Wallet    ${token.format(funds.wallet)}`,
    `Available ${token.format(funds.free)} in the job market, can be withdrawn`,
    `Locked    ${token.format(funds.locked)} in bonds of open jobs`,
    ...(queries === undefined
      ? []
      : [
          `Queries   ${token.format(queries.free)} available in the query market, ` +
            `${token.format(queries.locked)} in bonds of open queries`,
        ]),
    ...others.map(({ line }) => line),
    `Standing  ${standing.aligned} matching, ${standing.faults} wrong, ${standing.late} late, ` +
      `${standing.reported} reported a problem, ${standing.declined} declined` +
      (standing.onProbation
        ? `, on probation number ${standing.probation}, ${standing.alignedInRow} of 3 matching results in a row`
        : ""),
  ]);
}

/** `account deposit` */
export async function deposit(
  context: Context,
  amount: string,
  options: { market: string; token?: string; for?: string },
): Promise<void> {
  requireMarket(options.market);
  const token = await chooseToken(context, options.token);
  const value = token.parse(amount, "The deposit");
  const given = options.for === undefined ? undefined : parseReceiver(context, token, options.for, "--for");
  const owner = context.address();
  const account = given ?? owner;

  if (isSafe(context.home, owner)) {
    const step = await planDeposit(await getReader(context, options.market), token, value, owner, account);
    return await writeSafeFile(context, owner, "account deposit", [step]);
  }

  const client = await getSigner(context, options.market);
  const paid = await depositOnce(context, client, token, value, account);
  context.output.result({ ...paid, account, amount: value }, [
    `Deposited ${token.format(value)} for ${account}.`,
    `Transaction ${paid.hash}`,
    ...reportResumed(paid),
  ]);
}

/** `account withdraw` */
export async function withdrawFunds(
  context: Context,
  amount: string,
  options: { market: string; token?: string; to?: string },
): Promise<void> {
  requireMarket(options.market);
  const token = await chooseToken(context, options.token);
  const given = options.to === undefined ? undefined : parseReceiver(context, token, options.to, "--to");
  const typed = amount === "all" ? undefined : token.parse(amount, "The withdrawal");
  const owner = context.address();
  const to = given ?? owner;

  if (isSafe(context.home, owner)) {
    const reader = await getReader(context, options.market);
    const sum = typed ?? (await getAccount(reader, { token: token.address, account: owner })).free;
    requireNonZero(sum);
    const calls = [encodeWithdraw({ market: reader.market, token: token.address, to, amount: sum })];
    const description = `withdraw ${token.format(sum)} to ${to}`;
    return await writeSafeFile(context, owner, "account withdraw", [{ description, calls }]);
  }

  const client = await getSigner(context, options.market);
  let value = typed;
  const paid = await payOnce(
    context,
    client,
    ["withdraw", token.address, to, String(typed ?? "all")],
    async (hooks) => {
      value ??= (await getAccount(client, { token: token.address, account: owner })).free;
      requireNonZero(value);
      return (await withdraw(client, { token: token.address, to, amount: value, ...hooks })).hash;
    },
  );

  context.output.result({ ...paid, to, amount: value }, [
    `Withdrew ${value === undefined ? "all that was available" : token.format(value)} to ${to}.`,
    `Transaction ${paid.hash}`,
    ...reportResumed(paid),
  ]);
}

/** `account claim` */
export async function claim(
  context: Context,
  number: string,
  options: { provider?: string; token?: string },
): Promise<void> {
  const probation = parseInteger(number, "The probation", 1, 2 ** 32 - 1);
  const token = await chooseToken(context, options.token);
  const given = options.provider === undefined ? undefined : parseAccount(context, options.provider, "--provider");
  const owner = context.address();
  const provider = given ?? owner;
  if (isSafe(context.home, owner)) {
    const { market } = context.network().network;
    const calls = [encodeClaimQuarantine({ market, provider, token: token.address, number: probation })];
    const description = `claim the bonds of probation ${probation} of ${provider}`;
    return await writeSafeFile(context, owner, "account claim", [{ description, calls }]);
  }
  const client = await context.signer();
  const { hash } = await context.sending(() =>
    claimQuarantine(client, { provider, token: token.address, number: probation, signal: context.signal }),
  );
  context.output.result({ hash, provider, probation }, [
    `Claimed the bonds of probation ${probation} of ${provider}.`,
    `Transaction ${hash}`,
  ]);
}

function requireMarket(market: string): void {
  if (market === "jobs" || market === "queries") return;
  throw new FatalError("USAGE_MARKET", `--market ${market} isn't valid. Use jobs or queries.`);
}

/** An address, or the name of one of the user's keys. */
function parseAccount({ home }: Context, text: string, what: string): Address {
  return listKeyNames(home).includes(text) ? readKeyAddress(home, text) : parseAddress(text, what);
}

/** Parses a payment's recipient. The market's contracts are rejected, because they couldn't return the money. */
export function parseReceiver(context: Context, token: Token, text: string, option: string): Address {
  const receiver = parseAccount(context, text, option);
  const { market, queryMarket, jobOrders, previousJobOrders } = context.network().network;
  const contracts = {
    "the job market": market,
    "the query market": queryMarket,
    orders: jobOrders,
    "earlier orders": previousJobOrders,
    "the token": token.address,
  };
  for (const [name, address] of Object.entries(contracts)) {
    if (address === undefined || !isAddressEqual(address, receiver)) continue;
    throw new FatalError(
      "USAGE_RECEIVER",
      `${option} ${receiver} is the contract of ${name}, which can't give money back. Nothing was sent. ` +
        "Name a person's or an organization's account.",
    );
  }
  return receiver;
}

/** A signing client for the market given with `--market`. */
function getSigner(context: Context, market: string): ReturnType<Context["signer"]> {
  return market === "queries" ? context.querySigner() : context.signer();
}

function getReader(context: Context, market: string): ReturnType<Context["reader"]> {
  return market === "queries" ? context.queryReader() : context.reader();
}

/** An account's balances in the network's other tokens. Different tokens are never added up. */
async function readOtherFunds(context: Context, account: Address) {
  const { network } = context.network();
  const client = await context.reader();
  const all = listNetworkTokens(network)
    .slice(1)
    .map(async (token) => {
      const { symbol, format } = await readToken(context, token);
      const { wallet, free, locked } = await getFunds(client, { token, account });
      const market = network.queryMarket;
      const queries = market && (await getAccount({ ...client, market }, { token, account }));
      const inQueries = queries === undefined ? 0n : queries.free + queries.locked;
      return {
        amounts: { token, wallet, free, locked, queries },
        line:
          `${symbol.padEnd(9)} ${format(wallet)} in the wallet, ${format(free)} available, ${format(locked)} ` +
          `locked${inQueries === 0n ? "" : `, ${format(inQueries)} in the query market`}`,
      };
    });
  return await Promise.all(all);
}
