import { FatalError } from "@quorate/core";
import type { Command } from "commander";
import { describeExternalAccount, readExternalAccount, writeExternalAccount } from "../account/external-accounts.ts";
import { keyFile, listKeyNames, listReadableKeys, newKeyFile, readKeyAddress } from "../account/key-files.ts";
import { createSafeOption } from "../account/safe-option.ts";
import { action, lazyAction } from "../framework/action.ts";
import { rememberKey, writeConfig } from "../state/config.ts";

const funds = () => import("../account/funds.ts");

/** `quorate account`: key files, balances, deposits, withdrawals. */
export function accountCommand(command: Command): void {
  command
    .command("new <name>")
    .description("create a key, encrypted with a passphrase")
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
        // Wallets export it with or without 0x.
        const digits = (await readStandardInput()).trim().replace(/^0x/, "");
        if (!/^[0-9a-fA-F]{64}$/.test(digits)) {
          throw new FatalError(
            "USAGE_PRIVATE_KEY",
            "There's no private key on standard input. A key is 64 hex digits. For example: " +
              "quorate account import NAME < key.txt",
          );
        }
        const address = await context.createKey(name, `0x${digits}`);
        rememberKey(context, name);
        context.output.result({ name, address, file }, [
          `Key ${name}: ${address}`,
          `Kept in ${file}. Back up this file and its passphrase, and delete any copy that isn't encrypted.`,
        ]);
      }),
    );

  command
    .command("connect <name>")
    .description("add an account whose key stays in an external signer, such as Frame or Clef, or add a Safe")
    .option("--signer <endpoint>", "the signer's JSON-RPC URL, or the path of its IPC socket")
    .option("--address <address>", "which of the signer's accounts, if it has several")
    .option("--safe <address>", "a Safe, whose commands write files for its Transaction Builder")
    .action(lazyAction(async () => (await import("../account/connect.ts")).connectAccount));

  command
    .command("trust-signer <name>")
    .description("allow keys from the signatures of a signer on another machine, if nobody else can see them")
    .option("--undo", "stop allowing it")
    .action(
      action(async ({ home, output }, name: string, { undo = false }: { undo?: boolean }) => {
        const external = readExternalAccount(home, name);
        if (external === undefined || external.type === "safe")
          throw new FatalError("USAGE_SIGNER", `"${name}" isn't an account at a signer. See quorate account list.`);

        writeExternalAccount(home, name, { ...external, isTrusted: !undo });
        output.result({ name, isTrusted: !undo }, [
          undo
            ? `Keys come from the signatures of "${name}" only if its signer is on this machine.`
            : `Keys may now come from the signatures of "${name}". Anyone who sees those signatures has the keys.`,
        ]);
      }),
    );

  command
    .command("list")
    .description("list your keys")
    .action(
      action(async ({ config, home, output }) => {
        const keys = listReadableKeys(home, output.warn).map((key) => {
          const external = readExternalAccount(home, key.name);
          return external === undefined ? key : { ...key, external: describeExternalAccount(external) };
        });
        output.result(
          { default: config.account, keys },
          keys.length === 0
            ? ["No key yet. Make one: quorate account new NAME"]
            : keys.map((key) => `${key.name === config.account ? "*" : " "} ${Object.values(key).join("  ")}`),
        );
      }),
    );

  command
    .command("use <name>")
    .description("choose the default key")
    .action(
      action(async ({ config, home, output }, name: string) => {
        if (!listKeyNames(home).includes(name)) {
          throw new FatalError(
            "CONFIG_UNKNOWN_ACCOUNT",
            `There is no key "${name}". Known: ${listKeyNames(home).join(", ") || "none"}. ` +
              `Use one of them, or make it with quorate account new ${name}.`,
          );
        }
        const address = readKeyAddress(home, name);
        writeConfig(home, { ...config, account: name });
        output.result({ account: name }, [`Commands now sign with ${name} (${address}).`]);
      }),
    );

  command
    .command("show [address]")
    .description("show the balances and track record of your key, another key or any address")
    .option("--token <token>", "symbol or address of the token (default: the network's)")
    .action(lazyAction(async () => (await funds()).showAccount));

  command
    .command("deposit <amount>")
    .description("deposit tokens into a market")
    .option("--market <name>", "jobs or queries. Each has its own balance", "jobs")
    .option("--token <token>", "symbol or address of the token (default: the network's)")
    .option("--for <address>", "credit the deposit to another account")
    .addOption(createSafeOption())
    .action(lazyAction(async () => (await funds()).deposit));

  command
    .command("withdraw <amount>")
    .description("withdraw tokens from a market. Use all for everything available")
    .option("--market <name>", "jobs or queries. Each has its own balance", "jobs")
    .option("--token <token>", "symbol or address of the token (default: the network's)")
    .option("--to <address>", "recipient (default: your wallet)")
    .addOption(createSafeOption())
    .action(lazyAction(async () => (await funds()).withdrawFunds));

  command
    .command("claim <number>")
    .description("reclaim quarantined bonds after probation ends")
    .option("--provider <address>", "provider (default: your key)")
    .option("--token <token>", "symbol or address of the token (default: the network's)")
    .addOption(createSafeOption())
    .action(lazyAction(async () => (await funds()).claim));
}

/** Stops reading once the input is too long to be a key, in case someone pipes in a large file. */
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
