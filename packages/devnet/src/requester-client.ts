import { readFileSync } from "node:fs";
import { join } from "node:path";
import { silentLogger, systemClock } from "@quorate/core/internal";
import {
  getDefaultRoot,
  locateAccountFolder,
  openFolderStore,
  toJobStores,
  toStoreKey,
  upgradeFolder,
} from "@quorate/sdk/internal/node";
import { createJobClient, type JobClient } from "@quorate/sdk/jobs";
import { deriveRequesterSecrets, parseTrustPolicy } from "@quorate/sdk/steps";
import { loadKeystore } from "@quorate/service/internal";
import { createRelayClient } from "@quorate/wire";
import { createPublicClient, http, type PublicClient } from "viem";
import { createSigningClient } from "./keys.ts";
import type { RequesterConfig } from "./requester-events.ts";

/** Creates the local requester's client, with the key, trust policy and store of its state folder. */
export async function connectJobClient(config: RequesterConfig): Promise<JobClient> {
  const passphrase = readFileSync(config.passphraseFile, "utf8").trim();
  const account = await loadKeystore(join(config.home, "keys", "requester.json"), passphrase);
  const client = createPublicClient({ transport: http(config.rpc), pollingInterval: 500 }) as PublicClient;
  const trust: unknown = JSON.parse(readFileSync(join(config.home, "trust.json"), "utf8"));
  const signing = createSigningClient({ ...config, client, account });

  const place = { account: account.address, fromBlock: config.fromBlock };
  const folder = await locateAccountFolder(getDefaultRoot(config.home), signing, place);
  await upgradeFolder(folder);
  const key = toStoreKey((await deriveRequesterSecrets(signing))[0]);
  const store = openFolderStore(folder, { protection: "signature", signature: async () => key, isCommandLine: true });

  return createJobClient({
    client: signing,
    relays: createRelayClient({
      urls: [...config.relays],
      domain: { chainId: config.chainId, market: config.market },
      clock: systemClock,
      logger: silentLogger,
    }),
    ...toJobStores(store, { isCommandLine: true }),
    trustPolicy: parseTrustPolicy(trust),
    fromBlock: config.fromBlock,
    leastRelays: config.relays.length,
    pollIntervalMs: 500,
  });
}
