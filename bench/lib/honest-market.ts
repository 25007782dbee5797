// A fault-free local market with a well-funded requester.
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { JobOptions } from "@quorate/sdk/jobs";
import type { Requester } from "@quorate/sdk/steps";
import { freePorts } from "@quorate/testkit";
import type { LocalMarket } from "../../packages/devnet/src/market.ts";
import { dollars } from "../../packages/devnet/src/organizations.ts";
import type { RequesterConfig } from "../../packages/devnet/src/requester-events.ts";
import { bundledDevnet } from "../../scripts/lib/programs.ts";

export type HonestMarket = {
  readonly market: LocalMarket;
  readonly requester: Requester;
  /** Three seats, a quorum of two, and set votes. */
  readonly jobOptions: JobOptions;
};

/**
 * Starts the market, runs `use` and shuts it down.
 *
 * @param changes - Overrides for the agents' policy and the block time.
 */
export async function withHonestMarket<T>(
  use: (site: HonestMarket) => Promise<T>,
  { policy = {}, blockTimeMs = 1_000 }: { readonly policy?: object; readonly blockTimeMs?: number } = {},
): Promise<T> {
  const { startLocalMarket, createFaucet, connectJobClient } = await bundledDevnet();
  const above = mkdtempSync(join(tmpdir(), "quorate-bench-"));
  const folder = join(above, "market");
  const market = await startLocalMarket({
    folder,
    port: await freePorts(3),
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
      requester: (await connectJobClient(config)).requester,
      jobOptions: {
        token: deployment.token,
        priceCeiling: dollars(150),
        bond: dollars(20),
        seats: 3,
        quorum: 2,
        spares: 0,
        setVotes: true,
        // Providers decline a job whose worst-case queueing time exceeds this.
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
