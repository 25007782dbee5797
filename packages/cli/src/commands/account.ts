import { formatGasMoney } from "@quorate/chain";
import { type Address, FatalError, type Hex } from "@quorate/core";
import { claimQuarantine, getAccount, getFunds, getStanding, withdraw } from "@quorate/sdk";
import { createKeystore } from "@quorate/service";
import type { Command } from "commander";
import { isAddressEqual } from "viem";
import { action } from "../action.ts";
import { rememberKey, writeConfig } from "../config.ts";
import { type Context, newPassphrase } from "../context.ts";
import { keyAddress, keyFile, keyFolder, keyNames, newKeyFile } from "../key-files.ts";
import { payIn, requireSome } from "../pay-in.ts";
import { payOnce, sayResumed } from "../pay-once.ts";
import { chooseToken, readToken, type Token, tokensOfNetwork } from "../token.ts";
import { parseAddress, parseWhole } from "../units.ts";

/** `quorate account`: key files, balances, deposits, withdrawals. */
export function accountCommand(command: Command): void {
  command
    .command("new <name>")
    .description("make a new key, encrypted with a passphrase")
    .action(
      action(async (context, name: string) => {
        const address = await context.createKey(name);
        const file = keyFile(context.home, name);
        rememberKey(context, name);
        context.output.result({ name, address, file }, [
          `Key ${name}: ${address}`,
          `Kept in ${file}. Back up this file and its passphrase.`,
        ]);
      }),
    );

  command
    .command("import <name>")
    .description("import a private key from standard input, and encrypt it")
    .action(
      action(async (context, name: string) => {
        const file = newKeyFile(context.home, name);
        const privateKey = (await readStandardInput()).trim();
        if (!/^0x[0-9a-fA-F]{64}$/.test(privateKey)) {
          throw new FatalError(
            "USAGE_PRIVATE_KEY",
            "There's no private key on standard input. A key is 0x and 64 hex digits. For example: quorate account import NAME < key.txt",
          );
        }
        const passphrase = await newPassphrase(context, name);
        const { address } = await createKeystore(keyFolder(context.home), {
          passphrase,
          name: `${name}.json`,
          privateKey: privateKey as Hex,
        });
        rememberKey(context, name);
        context.output.result({ name, address, file }, [
          `Key ${name}: ${address}`,
          `Kept in ${file}. Delete the place it came from.`,
        ]);
      }),
    );

  command
    .command("list")
    .description("list your keys")
    .action(
      action(async ({ config, home, output }) => {
        const keys = keyNames(home).map((name) => ({
          name,
          address: keyAddress(home, name),
        }));
        output.result(
          { default: config.account, keys },
          keys.length === 0
            ? ["No key yet. Make one: quorate account new NAME"]
            : keys.map(({ name, address }) => `${name === config.account ? "*" : " "} ${name}  ${address}`),
        );
      }),
    );

  command
    .command("use <name>")
    .description("choose the default key")
    .action(
      action(async ({ config, home, output }, name: string) => {
        if (!keyNames(home).includes(name)) {
          throw new FatalError(
            "CONFIG_UNKNOWN_ACCOUNT",
            `There is no key "${name}". Known: ${keyNames(home).join(", ") || "none"}. Use one of them, or make it with quorate account new ${name}.`,
          );
        }
        writeConfig(home, { ...config, account: name });
        output.result({ account: name }, [`Commands now sign with ${name}.`]);
      }),
    );

  command
    .command("show [address]")
    .description("show balances and track record, of your key or any address")
    .option("--token <token>", "symbol or address of the token (default: the network's)")
    .action(
      action(async (context, address: string | undefined, options: { token?: string }) => {
        const owner = address === undefined ? context.address() : parseAddress(address, "The account");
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
        const others = options.token === undefined ? await otherFunds(context, owner) : [];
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
                `Queries   ${token.format(queries.free)} available in the query market, ${token.format(queries.locked)} in bonds of open questions`,
              ]),
          ...others.map(({ line }) => line),
          `Standing  ${standing.aligned} matching, ${standing.faults} wrong, ${standing.late} late, ${standing.reported} reported a problem, ${standing.declined} declined` +
            (standing.onProbation
              ? `, on probation number ${standing.probation}, ${standing.alignedInRow} of 3 matching answers in a row`
              : ""),
        ]);
      }),
    );

  command
    .command("deposit <amount>")
    .description("pay money into a market")
    .option("--market <name>", "jobs or queries. Each has its own balance", "jobs")
    .option("--token <token>", "symbol or address of the token (default: the network's)")
    .option("--for <address>", "pay in for another account")
    .action(
      action(async (context, amount: string, options: { market: string; token?: string; for?: string }) => {
        requireMarket(options.market);
        const token = await chooseToken(context, options.token);
        const value = token.parse(amount, "The deposit");
        const given = options.for === undefined ? undefined : parseReceiver(context, token, options.for, "--for");
        const client = await signerOf(context, options.market);
        const account = given ?? client.account.address;
        const paid = await payIn(context, client, token, value, account);
        context.output.result({ ...paid, account, amount: value }, [
          `Deposited ${token.format(value)} for ${account}.`,
          `Transaction ${paid.hash}`,
          ...sayResumed(paid),
        ]);
      }),
    );

  command
    .command("withdraw <amount>")
    .description("take money out of a market. Write all for everything available")
    .option("--market <name>", "jobs or queries. Each has its own balance", "jobs")
    .option("--token <token>", "symbol or address of the token (default: the network's)")
    .option("--to <address>", "who gets it (default: your wallet)")
    .action(
      action(async (context, amount: string, options: { market: string; token?: string; to?: string }) => {
        requireMarket(options.market);
        const token = await chooseToken(context, options.token);
        const given = options.to === undefined ? undefined : parseReceiver(context, token, options.to, "--to");
        const typed = amount === "all" ? undefined : token.parse(amount, "The withdrawal");
        const client = await signerOf(context, options.market);
        const owner = client.account.address;
        const to = given ?? owner;
        let value = typed;
        const paid = await payOnce(
          context,
          client,
          ["withdraw", token.address, to, String(typed ?? "all")],
          async (hooks) => {
            value ??= (await getAccount(client, { token: token.address, account: owner })).free;
            requireSome(value);
            return (await withdraw(client, { token: token.address, to, amount: value, ...hooks })).hash;
          },
        );
        context.output.result({ ...paid, to, amount: value }, [
          `Withdrew ${value === undefined ? "all that was available" : token.format(value)} to ${to}.`,
          `Transaction ${paid.hash}`,
          ...sayResumed(paid),
        ]);
      }),
    );

  command
    .command("claim <number>")
    .description("get back bonds that were on hold, once the probation is over")
    .option("--provider <address>", "provider (default: your key)")
    .option("--token <token>", "symbol or address of the token (default: the network's)")
    .action(
      action(async (context, number: string, options: { provider?: string; token?: string }) => {
        const probation = parseWhole(number, "The probation", 1, 2 ** 32 - 1);
        const token = await chooseToken(context, options.token);
        const given = options.provider === undefined ? undefined : parseAddress(options.provider, "--provider");
        const client = await context.signer();
        const provider = given ?? client.account.address;
        const { hash } = await context.sending(() =>
          claimQuarantine(client, { provider, token: token.address, number: probation, signal: context.signal }),
        );
        context.output.result({ hash, provider, probation }, [
          `Claimed the bonds of probation ${probation} of ${provider}.`,
          `Transaction ${hash}`,
        ]);
      }),
    );
}

function requireMarket(market: string): void {
  if (market === "jobs" || market === "queries") return;
  throw new FatalError("USAGE_MARKET", `--market ${market} isn't valid. Use jobs or queries.`);
}

/** Who gets money: a contract of the market has no way to give it back. */
function parseReceiver(context: Context, token: Token, text: string, option: string): Address {
  const receiver = parseAddress(text, option);
  const { market, queryMarket } = context.network().network;
  const contracts = { "the job market": market, "the query market": queryMarket, "the token": token.address };
  for (const [name, address] of Object.entries(contracts)) {
    if (address === undefined || !isAddressEqual(address, receiver)) continue;
    throw new FatalError(
      "USAGE_RECEIVER",
      `${option} ${receiver} is the contract of ${name}, which can't give money back. Nothing was sent. Name a person's or an organization's account.`,
    );
  }
  return receiver;
}

/** Signs for the market that a person names. */
function signerOf(context: Context, market: string): ReturnType<Context["signer"]> {
  return market === "queries" ? context.querySigner() : context.signer();
}

/** Ends as soon as it cannot be a key any more: somebody may pipe a film. */
async function readStandardInput(): Promise<string> {
  const chunks: Buffer[] = [];
  let bytes = 0;
  for await (const chunk of process.stdin as AsyncIterable<Buffer>) {
    chunks.push(chunk);
    bytes += chunk.length;
    if (bytes > 1_024) break;
  }
  return Buffer.concat(chunks).toString("utf8");
}

/** What an account has of the network's tokens beside the default one. They are never added up. */
async function otherFunds(context: Context, account: Address) {
  const { network } = context.network();
  const client = await context.reader();
  const all = tokensOfNetwork(network)
    .slice(1)
    .map(async (token) => {
      const { symbol, format } = await readToken(context, token);
      const { wallet, free, locked } = await getFunds(client, { token, account });
      const market = network.queryMarket;
      const queries = market && (await getAccount({ ...client, market }, { token, account }));
      const inQueries = queries === undefined ? 0n : queries.free + queries.locked;
      return {
        amounts: { token, wallet, free, locked, queries },
        line: `${symbol.padEnd(9)} ${format(wallet)} in the wallet, ${format(free)} available, ${format(locked)} locked${inQueries === 0n ? "" : `, ${format(inQueries)} in the query market`}`,
      };
    });
  return await Promise.all(all);
}
