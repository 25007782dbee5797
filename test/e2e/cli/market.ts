// One local market with honest agents, for all test files in this folder.
import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, afterEach, before } from "node:test";
import type { LocalMarket } from "@quorate/devnet";
import { freePorts } from "@quorate/testkit";
import { bundledDevnet } from "../../../scripts/lib/programs.ts";

export const folder = mkdtempSync(join(tmpdir(), "quorate cli "));

/** Providers that a test set up, in lowercase. The relays go on listing them after it. */
export const newcomers = new Set<string>();

export let market: LocalMarket;

export async function setAutomine(isOn: boolean): Promise<void> {
  await market.client.request({ method: "evm_setAutomine", params: [isOn] } as never);
}

before(async () => {
  const { startLocalMarket } = await bundledDevnet();
  market = await startLocalMarket({
    folder: join(folder, "market"),
    port: await freePorts(3),
    blockTimeMs: 1_000,
    isEverybodyHonest: true,
    onStep: () => {},
  });
});

afterEach(() => assert.deepEqual(market.casualties(), [], "every process of the market is still running"));

after(async () => {
  await market?.stop();
  rmSync(folder, { recursive: true, force: true });
});
