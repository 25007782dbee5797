import { writeFileSync } from "node:fs";
import { join } from "node:path";
import type { TestContext } from "node:test";
import { createWeakKey } from "../../e2e/support/keys.ts";
import { temporaryFolder } from "../sdk/fixture.ts";
import { type RelayMarket, startRelayMarket } from "../sdk/relay-market.ts";

export const PASSPHRASE = "correct horse";

/** Fills a state folder with the market's network and its requester's key, and trusts its providers. */
export async function joinMarket(market: RelayMarket, home: string): Promise<void> {
  await createWeakKey(home, "me", { passphrase: PASSPHRASE, privateKey: market.privateKey });

  const { version, ...network } = market.network;
  const config = { version, network: "test", account: "me", networks: { test: { ...network, confirmations: 1 } } };
  const allow = network.foundingProviders?.map(({ provider, name }) => ({ provider, organization: name }));
  writeFileSync(join(home, "config.json"), JSON.stringify(config));
  writeFileSync(join(home, "trust.json"), JSON.stringify({ version, allow }));
}

/** Starts scripted providers for one test, with a user of the CLI and a folder for files. */
export async function startCliMarket(t: TestContext, options?: Parameters<typeof startRelayMarket>[0]) {
  const market = await startRelayMarket(options);
  t.after(() => market.stop());

  const folder = await temporaryFolder(t);
  const user = { home: join(folder, "my home"), env: { QUORATE_PASSPHRASE: PASSPHRASE } };
  await joinMarket(market, user.home);
  return { market, folder, user };
}
