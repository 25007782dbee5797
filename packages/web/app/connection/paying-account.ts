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
  stringToHex,
} from "viem";
import { privateKeyToAccount } from "viem/accounts";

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
async function getSecret(client: MarketClient, version: string): Promise<Hex> {
  const at = `${nameOwner(client)}/${version}`;
  const secret = secrets.get(at) ?? (await signSecret(client, version));
  secrets.set(at, secret);
  return secret;
}

function nameOwner({ chainId, market, wallet }: MarketClient): string {
  return [chainId, market, wallet?.account?.address].join("/").toLowerCase();
}

async function signSecret({ wallet, market, chainId }: MarketClient, version: string): Promise<Hex> {
  const account = wallet?.account;
  if (wallet === undefined || account === undefined) throw new TypeError("there is no wallet");
  requirePrivateSignatures(wallet);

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
  return keccak256(Uint8Array.from([...hexToBytes(slice(signature, 0, 32)), ...s]));
}

const deriveKey = (secret: Hex, number: number): Hex =>
  keccak256(concatHex([secret, numberToHex(number, { size: 32 })]));

const deriveSecret = (client: MarketClient, seed: Hex): Hex =>
  keccak256(concatHex([seed, stringToHex(nameOwner(client))]));

/** A new paying account's key, and whether {@link findPayingAccounts} would find it without that key. */
export type PayingKey = { readonly key: Hex; readonly isDerivable: boolean };

/**
 * Creates the key of an unused paying account. It's derived from the wallet's signature, or from a seed if others may
 * see that signature or the wallet can't repeat it.
 *
 * @param taken - Keys stored in this browser, whose accounts may not be funded yet.
 * @param getSeed - Returns a seed that has been backed up, or throws.
 */
export async function createPayingKey(
  client: MarketClient,
  taken: readonly (Hex | undefined)[],
  getSeed: () => Promise<Hex>,
): Promise<PayingKey> {
  const secret = (await getRepeatableSecret(client, taken)) ?? deriveSecret(client, await getSeed());

  for (let number = 0, unused = 0; ; number++) {
    const key = deriveKey(secret, number);
    const isFresh = !(await isUsed(client, key));
    if (isFresh && !taken.includes(key)) return { key, isDerivable: unused < UNUSED };
    // A search never gets past a long enough gap.
    if (isFresh || unused < UNUSED) unused = isFresh ? unused + 1 : 0;
  }
}

async function getRepeatableSecret(client: MarketClient, taken: readonly unknown[]): Promise<Hex | undefined> {
  if (!hasPrivateSignatures(client.wallet)) return undefined;

  const secret = await getSecret(client, VERSION);
  // An earlier account shows that the wallet has signed alike before, which saves a prompt.
  const first = deriveKey(secret, 0);
  if (taken.includes(first) || (await isUsed(client, first))) return secret;
  return (await signSecret(client, VERSION)) === secret ? secret : undefined;
}

/** A paying account that still has gas money, or a token balance in the market, in base units. */
export type FoundAccount = { readonly key: Hex; readonly token: Address; readonly free: bigint };

/**
 * Finds a wallet's paying accounts that have money. It asks for signatures only if they're private.
 *
 * @param stored - Keys and seeds that this browser made, or restored from a backup.
 */
export async function findPayingAccounts(
  client: MarketClient,
  tokens: readonly Address[],
  stored: { readonly keys?: readonly Hex[]; readonly seeds?: readonly Hex[] } = {},
): Promise<readonly FoundAccount[]> {
  const keys = [...(stored.keys ?? [])];
  for (const seed of stored.seeds ?? []) keys.push(...(await findUsedKeys(client, deriveSecret(client, seed))));
  if (hasPrivateSignatures(client.wallet)) {
    for (const version of [VERSION, EXPOSED_VERSION])
      keys.push(...(await findUsedKeys(client, await getSecret(client, version))));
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

async function findUsedKeys(client: MarketClient, secret: Hex): Promise<readonly Hex[]> {
  const keys: Hex[] = [];
  for (let number = 0, unused = 0; unused < UNUSED; number++) {
    const key = deriveKey(secret, number);
    const wasUsed = await isUsed(client, key);
    if (wasUsed) keys.push(key);
    unused = wasUsed ? 0 : unused + 1;
  }
  return keys;
}

async function isUsed({ public: node }: MarketClient, key: Hex): Promise<boolean> {
  const { address } = privateKeyToAccount(key);
  const [sent, wei] = await Promise.all([node.getTransactionCount({ address }), node.getBalance({ address })]);
  return sent > 0 || wei > 0n;
}
