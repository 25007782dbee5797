import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { TestContext } from "node:test";
import { type Address, type QuorateError, silentLogger } from "@quorate/core/internal";
import { testDomain } from "@quorate/testkit";
import type { Profile } from "@quorate/wire/internal";
import type { Quotas } from "../admission/capacity.ts";
import { parseRelayConfig } from "../config.ts";
import { openStorage, type Storage } from "../storage.ts";

/** The default quotas with some changes. An address may use all of each, unless `sourceShare` is among them. */
export function buildQuotas(limits: object = {}, trustedLimits: object = {}): Quotas {
  const config = { dataDir: "data", markets: [testDomain], limits: { sourceShare: 100, ...limits }, trustedLimits };
  return { ...parseRelayConfig(config), getDiskRoom: () => 1 };
}

/** A refusal's code, and the setting that it names. */
function describeRefusal(error: unknown): string {
  const { code, message } = error as QuorateError;
  return [code, ...(/\w*imits\.\w+|disk/.exec(message) ?? [])].join(" ");
}

/** Calls `admit` until it throws, and returns how often it didn't, with the refusal. */
export function fill(admit: (index: number) => unknown): string {
  for (let count = 0; count < 300; count++) {
    try {
      admit(count);
    } catch (error) {
      return `${count} ${describeRefusal(error)}`;
    }
  }
  return "no limit";
}

/** A profile with a signature that only a store accepts. */
export function buildProfile(provider: Address, agents: readonly Address[] = []): Profile {
  const body = { name: "Quorum Labs", agents, engines: [], endpoints: [] };
  return { provider, body, createdAt: 0, expiry: 900, signature: `0x${"11".repeat(65)}` } as unknown as Profile;
}

/** An empty relay's storage, which ends with the test. */
export async function openTestStorage(t: TestContext): Promise<Storage> {
  const folder = mkdtempSync(join(tmpdir(), "quorate-relay-"));
  const storage = await openStorage(folder, silentLogger);
  t.after(async () => {
    await storage.close();
    rmSync(folder, { recursive: true });
  });
  return storage;
}
