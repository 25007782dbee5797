import { existsSync } from "node:fs";
import { join } from "node:path";
import { type Address, addressSetting, FatalError } from "@quorate/core/internal";
import * as z from "zod";
import { parseFile } from "../input/json-file.ts";
import { clearProcess, findProcess, type RunningAgent, recordProcess, runsWithOtherKey } from "../server/running.ts";
import { safeWriteFile } from "../state/atomic-write.ts";

export function providerFolder(home: string): string {
  return join(home, "provider");
}

/** The policy file: which jobs the provider takes, and at what price. */
export function policyFile(home: string): string {
  return join(providerFolder(home), "policy.json");
}

/** Settings of the provider, written by `provider init`. */
export type ProviderSettings = {
  readonly version: 1;
  /** The account that owns the bond and the track record. */
  readonly provider: Address;
  /** Name of the agent's key file. */
  readonly agentKey: string;
  /** The agent keys that it replaced, oldest first. */
  readonly formerAgents?: readonly Address[] | undefined;
  readonly isolation: "process" | "bubblewrap";
  readonly health: { readonly host: string; readonly port: number };
  /** The signed profile for relays, or a Safe's name and site. Absent if the provider publishes none. */
  readonly profile?: unknown;
};

const settingsSchema: z.ZodType<ProviderSettings, unknown> = z.strictObject({
  version: z.literal(1),
  provider: addressSetting,
  agentKey: z.string().min(1),
  formerAgents: z.array(addressSetting).optional(),
  isolation: z.enum(["process", "bubblewrap"]),
  health: z.strictObject({ host: z.string().min(1), port: z.int().min(0).max(65_535) }),
  profile: z.unknown().optional(),
}) as z.ZodType<ProviderSettings, unknown>;

function settingsFile(home: string): string {
  return join(providerFolder(home), "provider.json");
}

/** Whether `provider init` has written its settings. */
export function hasProvider(home: string): boolean {
  return existsSync(settingsFile(home));
}

/**
 * Reads the provider's settings.
 *
 * @throws FatalError `CONFIG_NO_PROVIDER` before `provider init`, or `CONFIG_INVALID`, naming the invalid fields.
 */
export function readProvider(home: string): ProviderSettings {
  const file = settingsFile(home);
  if (!existsSync(file)) {
    throw new FatalError(
      "CONFIG_NO_PROVIDER",
      `There's no provider in ${home} yet. ` +
        "Make one with quorate join LINK --provider, or without a link, with quorate provider setup.",
    );
  }
  try {
    const parsed = settingsSchema.safeParse(parseFile(file));
    if (parsed.success) return parsed.data;
    throw new FatalError(
      "CONFIG_INVALID",
      `${file} is not usable:\n${z.prettifyError(parsed.error)}\nCorrect these fields.`,
    );
  } catch (error) {
    if (error instanceof SyntaxError) {
      throw new FatalError(
        "CONFIG_INVALID",
        `${file} can't be used. ${error.message}. Repair it, or make the provider again with --force.`,
        { cause: error },
      );
    }
    throw error;
  }
}

export function writeProvider(home: string, settings: ProviderSettings): void {
  safeWriteFile(settingsFile(home), `${JSON.stringify(settings, null, 2)}\n`);
}

/** Records this process as the provider's agent, with its health URL once that is known. */
export function recordRunning(home: string, healthUrl?: string, agentKey?: string): void {
  recordProcess(providerFolder(home), healthUrl, agentKey);
}

export function clearRunning(home: string): void {
  clearProcess(providerFolder(home));
}

/** The provider's running agent, if any. */
export function readRunning(home: string): RunningAgent | undefined {
  return findProcess(providerFolder(home));
}

/** An agent unlocks its key when it starts, so a rotation doesn't reach it. */
export function findRotationWarning(home: string): string | undefined {
  if (!runsWithOtherKey(providerFolder(home), readProvider(home).agentKey)) return undefined;
  return "Your agent still runs with its former key. Restart it, or it takes no jobs once that key is revoked.";
}
