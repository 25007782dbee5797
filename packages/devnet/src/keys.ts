import { randomBytes } from "node:crypto";
import { chmodSync, existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Address } from "@quorate/core/internal";
import type { MarketClient } from "@quorate/sdk";
import { createKeystore, type KeyAccount, keyAccountFrom } from "@quorate/service/internal";
import { createWalletClient, defineChain, http, type PublicClient, type WalletClient } from "viem";
import { generatePrivateKey } from "viem/accounts";

/** Creates a key in the CLI's layout: `keys/<name>.json`, with a passphrase file in the same state folder. */
export async function createKey(home: string, name: string): Promise<KeyAccount> {
  mkdirSync(join(home, "keys"), { recursive: true, mode: 0o700 });
  const passphraseFile = join(home, "passphrase");
  if (!existsSync(passphraseFile)) {
    writeFileSync(passphraseFile, `${randomBytes(24).toString("base64url")}\n`);
    chmodSync(passphraseFile, 0o600);
  }
  const passphrase = readFileSync(passphraseFile, "utf8").trim();
  const privateKey = generatePrivateKey();
  // Weak scrypt: these keys hold test money, and every start creates a dozen of them.
  const file = { name: `${name}.json`, passphrase, privateKey, scrypt: { N: 4_096 } };
  await createKeystore(join(home, "keys"), file);
  return keyAccountFrom(privateKey);
}

/** Creates a signing client for a market on the local chain. */
export function createSigningClient({
  rpc,
  client,
  chainId,
  market,
  account,
}: {
  readonly rpc: string;
  readonly client: PublicClient;
  readonly chainId: number;
  readonly market: Address;
  readonly account: KeyAccount;
}): MarketClient & { readonly wallet: WalletClient } {
  const chain = defineChain({
    id: chainId,
    name: "local market",
    nativeCurrency: { name: "Ether", symbol: "ETH", decimals: 18 },
    rpcUrls: { default: { http: [rpc] } },
  });
  return { public: client, wallet: createWalletClient({ account, chain, transport: http(rpc) }), chainId, market };
}
