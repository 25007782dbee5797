import { readGasPrice } from "@quorate/chain/internal";
import { hasPrivateSignatures, requirePrivateSignatures } from "@quorate/core/internal";
import type { MarketClient } from "@quorate/sdk";
import { getAccount } from "@quorate/sdk/actions";
import {
  type Address,
  concatHex,
  createWalletClient,
  custom,
  type Hex,
  hexToBytes,
  keccak256,
  numberToHex,
  slice,
} from "viem";
import { generatePrivateKey, privateKeyToAccount } from "viem/accounts";

/** A market client for a batch's paying account. This browser has its key, so it signs without a prompt. */
export function getPayingClient(client: MarketClient, key: Hex): MarketClient {
  const { public: node } = client;
  return {
    ...client,
    wallet: createWalletClient({
      account: privateKeyToAccount(key),
      chain: node.chain,
      transport: custom(node, { retryCount: 0 }),
    }),
  };
}

/** Secrets that were signed on this page, by market, account and version. */
const secrets = new Map<string, Hex>();
/** The search ends after this many unused accounts in a row. */
const UNUSED = 5;
/** An emptied account keeps less than the cost of this much gas. */
const WORTH_GAS = 1_000_000n;

/** The version of the signed message for new accounts. */
const VERSION = "2";
/** This one's signature may have gone through WalletConnect, so its accounts are only emptied. */
const EXPOSED_VERSION = "1";

const types = {
  PayingAccounts: [
    { name: "purpose", type: "string" },
    { name: "market", type: "address" },
    { name: "chainId", type: "uint256" },
  ],
} as const;

/**
 * The secret from which a wallet's paying accounts are derived, so that the wallet can find their money without this
 * browser. It asks for a signature once per page load.
 */
async function getSecret({ wallet, market, chainId }: MarketClient, version: string): Promise<Hex> {
  const account = wallet?.account;
  if (wallet === undefined || account === undefined) throw new TypeError("there is no wallet");
  requirePrivateSignatures(wallet);

  const at = [chainId, market, account.address, version].join("/").toLowerCase();
  const known = secrets.get(at);
  if (known !== undefined) return known;

  const signature = await wallet.signTypedData({
    account,
    domain: { name: "Quorate paying accounts", version },
    types,
    primaryType: "PayingAccounts",
    message: {
      purpose: "Opens the accounts that pay for your runs. Sign only in software you trust.",
      market,
      chainId: BigInt(chainId),
    },
  });

  // Wallets encode the recovery bit in different places, so it's left out.
  const s = hexToBytes(slice(signature, 32, 64));
  s[0] = (s[0] ?? 0) & 0x7f;
  const secret = keccak256(Uint8Array.from([...hexToBytes(slice(signature, 0, 32)), ...s]));

  secrets.set(at, secret);
  return secret;
}

const deriveKey = (secret: Hex, number: number): Hex =>
  keccak256(concatHex([secret, numberToHex(number, { size: 32 })]));

/**
 * Creates the key of an unused paying account. It's random if others may see the wallet's signatures.
 *
 * @param taken - Keys stored in this browser, whose accounts may not be funded yet.
 */
export async function createPayingKey(client: MarketClient, taken: readonly (Hex | undefined)[]): Promise<Hex> {
  if (!hasPrivateSignatures(client.wallet)) return generatePrivateKey();

  const secret = await getSecret(client, VERSION);
  for (let number = 0; ; number++) {
    const key = deriveKey(secret, number);
    if (!taken.includes(key) && (await balanceIfUsed(client, privateKeyToAccount(key).address)) === undefined)
      return key;
  }
}

/** A paying account that still has gas money, or a token balance in the market, in base units. */
export type FoundAccount = { readonly key: Hex; readonly token: Address; readonly free: bigint };

/**
 * Finds a wallet's paying accounts that have money. Derived ones are searched only if its signatures are private.
 *
 * @param stored - Keys that this browser made, or restored from a backup.
 */
export async function findPayingAccounts(
  client: MarketClient,
  tokens: readonly Address[],
  stored: readonly Hex[] = [],
): Promise<readonly FoundAccount[]> {
  const keys = [...stored];
  if (hasPrivateSignatures(client.wallet)) {
    for (const version of [VERSION, EXPOSED_VERSION]) keys.push(...(await findUsedKeys(client, version)));
  }

  const gasPrice = await readGasPrice(client.public);
  const found: FoundAccount[] = [];
  for (const key of new Set(keys)) {
    const { address: account } = privateKeyToAccount(key);
    const wei = await client.public.getBalance({ address: account });
    const all = await Promise.all(
      tokens.map(async (token) => ({ key, token, free: (await getAccount(client, { token, account })).free })),
    );

    const paid = all.filter(({ free }) => free > 0n);
    found.push(...(paid.length === 0 && wei > WORTH_GAS * gasPrice ? all.slice(0, 1) : paid));
  }
  return found;
}

async function findUsedKeys(client: MarketClient, version: string): Promise<readonly Hex[]> {
  const secret = await getSecret(client, version);
  const keys: Hex[] = [];
  for (let number = 0, unused = 0; unused < UNUSED; number++) {
    const key = deriveKey(secret, number);
    const isUsed = (await balanceIfUsed(client, privateKeyToAccount(key).address)) !== undefined;
    if (isUsed) keys.push(key);
    unused = isUsed ? 0 : unused + 1;
  }
  return keys;
}

async function balanceIfUsed({ public: node }: MarketClient, address: Address): Promise<bigint | undefined> {
  const [sent, wei] = await Promise.all([node.getTransactionCount({ address }), node.getBalance({ address })]);
  return sent > 0 || wei > 0n ? wei : undefined;
}
