import { existsSync } from "node:fs";
import { type Address, FatalError } from "@quorate/core/internal";
import { getAddress, isAddress, parseAbi } from "viem";
import type { Context } from "../framework/context.ts";
import { parseAddress } from "../input/units.ts";
import { toSignerError } from "../signer/errors.ts";
import { askSigner } from "../signer/remote-account.ts";
import { callSigner, formatEndpoint, parseEndpoint, SignerRpcError } from "../signer/rpc.ts";
import { rememberKey } from "../state/config.ts";
import {
  describeExternalAccount,
  type ExternalAccount,
  getStorageKeyFile,
  readExternalAccount,
  type SignerAccount,
  writeExternalAccount,
} from "./external-accounts.ts";
import { newKeyFile } from "./key-files.ts";

type ConnectOptions = { readonly signer?: string; readonly address?: string; readonly safe?: string };

/** `account connect`. Repeating it for a signer's account changes its endpoint. */
export async function connectAccount(context: Context, name: string, options: ConnectOptions): Promise<void> {
  const { home, output } = context;
  const { signer, address, safe } = options;
  if ((signer === undefined) === (safe === undefined) || (safe !== undefined && address !== undefined))
    throw new FatalError("USAGE_SIGNER", "Pass either --signer URL, or --safe ADDRESS.");

  const known = readExternalAccount(home, name);
  const wanted = address === undefined ? known?.address : parseAddress(address, "--address");
  const isMove = signer !== undefined && known !== undefined && known.type !== "safe" && isSame(known.address, wanted);
  if (!isMove) newKeyFile(home, name);

  const account: ExternalAccount =
    signer === undefined
      ? { type: "safe", address: parseAddress(safe as string, "--safe") }
      : await findAccount(context, parseEndpoint(signer), wanted);
  if (account.type === "safe") await warnIfNoSafe(context, account.address);

  const storage = getStorageKeyFile(home, name);
  if (account.type !== "safe" && !existsSync(storage)) {
    output.step("your jobs and queries are encrypted on this machine, with a passphrase that can't move money");
    await context.createStorageKey(name);
  }

  writeExternalAccount(home, name, account);
  rememberKey(context, name);

  output.result({ name, ...account }, [
    `Account ${name}: ${account.address} is ${describeExternalAccount(account)}.`,
    account.type === "safe"
      ? "Its commands write files for Safe's Transaction Builder."
      : `Back up ${storage} and its passphrase. They open your jobs and queries.`,
  ]);
}

/** Only warns, since the Safe may be on another of the user's networks, or not deployed yet. */
async function warnIfNoSafe(context: Context, address: Address): Promise<void> {
  const abi = parseAbi(["function getThreshold() view returns (uint256)"]);
  let warning: string | undefined;
  try {
    const node = await context.publicClient();
    const place = `at ${address} on network ${context.network().name}`;
    if ((await node.getCode({ address })) === undefined)
      warning = `There's no Safe ${place}. Check the address before you send anything to it.`;
    else if (!(await node.readContract({ address, abi, functionName: "getThreshold" }).catch(() => 0n)))
      warning = `The contract ${place} doesn't answer like a Safe. Check the address before you send anything to it.`;
  } catch {
    warning = `Couldn't check that ${address} is a Safe, because no network is selected or its RPC endpoint doesn't answer.`;
  }
  context.signal.throwIfAborted();
  if (warning !== undefined) context.output.warn(warning);
}

/** Finds out which kind of signer it is, and which of its accounts to use. */
async function findAccount(context: Context, endpoint: string, wanted: Address | undefined): Promise<SignerAccount> {
  const isClef = await callSigner(endpoint, "account_version", [], context.signal).then(
    (version) => typeof version === "string",
    (error: unknown) => (error instanceof SignerRpcError ? false : Promise.reject(toSignerError(endpoint, error))),
  );
  const listed = await askSigner(endpoint, context, "the connection", isClef ? "account_list" : "eth_accounts");
  const offered = (Array.isArray(listed) ? listed : []).flatMap((each) => (isAddress(each) ? getAddress(each) : []));
  const matches = offered.filter((each) => wanted === undefined || isSame(each, wanted));
  if (matches.length === 1) return { type: isClef ? "clef" : "wallet", address: matches[0] as Address, endpoint };
  throw new FatalError(
    "USAGE_SIGNER",
    `The signer at ${formatEndpoint(endpoint)} offers ${offered.join(", ") || "no account"}. ` +
      (wanted === undefined && offered.length > 0
        ? "Choose one with --address."
        : `Unlock ${wanted ?? "an account"} there, and try again.`),
  );
}

const isSame = (a: Address, b: Address | undefined): boolean => a.toLowerCase() === b?.toLowerCase();
