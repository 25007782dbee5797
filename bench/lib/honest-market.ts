// A local market where nothing fails by itself, with a requester that can pay for many jobs.
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Requester } from "@quorate/sdk";
import type { JobOptions } from "@quorate/sdk/jobs";
import { fileKeyStore } from "@quorate/sdk/node";
import type { LocalMarket } from "../../packages/devnet/src/market.ts";
import { dollars } from "../../packages/devnet/src/organizations.ts";
import type { RequesterConfig } from "../../packages/devnet/src/requester-events.ts";
import { bundledDevnet } from "../../scripts/lib/programs.ts";

/** What benchmarks work with. */
export type HonestMarket = {
  readonly market: LocalMarket;
  readonly requester: Requester;
  /** Three seats, of which two have to agree, and votes by a set. */
  readonly wishes: JobOptions;
};

/**
 * Starts the market, and ends it afterwards.
 *
 * @param use - What is done on it.
 * @param changes - What differs from the policy of the local market's agents, and the milliseconds between blocks.
 */
export async function withHonestMarket<T>(
  use: (site: HonestMarket) => Promise<T>,
  { policy = {}, blockTimeMs = 1_000 }: { readonly policy?: object; readonly blockTimeMs?: number } = {},
): Promise<T> {
  const { startLocalMarket, createFaucet, connectRequester } = await bundledDevnet();
  const above = mkdtempSync(join(tmpdir(), "quorate-bench-"));
  const folder = join(above, "market");
  // Beside the ports that systems give out by themselves.
  const port = 20_000 + (process.pid % 4_000) * 3;
  const market = await startLocalMarket({
    folder,
    port,
    blockTimeMs,
    isEverybodyHonest: true,
    rig: {
      settingsOf: async (_, settings) => ({ ...settings, policy: { ...(settings.policy as object), ...policy } }),
    },
    onStep: (step) => console.error(step),
  });
  try {
    const { client, deployment, requester } = market;
    await createFaucet(client, deployment.token).fund([{ account: requester.address, tokens: dollars(1_000_000) }]);
    const config = JSON.parse(readFileSync(join(folder, "requester.json"), "utf8")) as RequesterConfig;
    return await use({
      market,
      requester: await connectRequester(config, fileKeyStore({ directory: join(config.home, "bench") })),
      wishes: {
        token: deployment.token,
        priceCeiling: dollars(150),
        bond: dollars(20),
        seats: 3,
        quorum: 2,
        spares: 0,
        setVotes: true,
        // Providers decline a job that has to wait longer if every job before it takes all of its time.
        commitWindow: 900,
        revealWindow: 60,
        offerWindow: 1_800,
      },
    });
  } finally {
    await market.stop();
    rmSync(above, { recursive: true, force: true });
  }
}
