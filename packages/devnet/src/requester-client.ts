import { readFileSync } from "node:fs";
import { join } from "node:path";
import { silentLogger, systemClock } from "@quorate/core/internal";
import { createJobClient, type JobClient } from "@quorate/sdk/jobs";
import { fileRunStore } from "@quorate/sdk/node";
import { parseTrustPolicy, type Requester, type RequesterKeyStore } from "@quorate/sdk/steps";
import { loadKeystore } from "@quorate/service/internal";
import { createRelayClient } from "@quorate/wire";
import { createPublicClient, http, type PublicClient } from "viem";
import { createSigningClient } from "./keys.ts";
import type { RequesterConfig } from "./requester-events.ts";

/** Creates the local requester's client, with the key and trust policy from its state folder. */
export async function connectRequester(config: RequesterConfig, keyStore: RequesterKeyStore): Promise<Requester> {
  return (await connectJobClient(config, keyStore)).requester;
}

/** {@link connectRequester} for the SDK's workflows. Runs are saved where the CLI finds them. */
export async function connectJobClient(config: RequesterConfig, keyStore: RequesterKeyStore): Promise<JobClient> {
  const passphrase = readFileSync(config.passphraseFile, "utf8").trim();
  const account = await loadKeystore(join(config.home, "keys", "requester.json"), passphrase);
  const client = createPublicClient({ transport: http(config.rpc), pollingInterval: 500 }) as PublicClient;
  const trust: unknown = JSON.parse(readFileSync(join(config.home, "trust.json"), "utf8"));
  return createJobClient({
    client: createSigningClient({ ...config, client, account }),
    relays: createRelayClient({
      urls: [...config.relays],
      domain: { chainId: config.chainId, market: config.market },
      clock: systemClock,
      logger: silentLogger,
    }),
    keyStore,
    runStore: fileRunStore({ directory: join(config.home, "workflows") }),
    trustPolicy: parseTrustPolicy(trust),
    fromBlock: config.fromBlock,
    leastRelays: config.relays.length,
    pollIntervalMs: 500,
  });
}
