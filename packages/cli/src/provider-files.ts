import { execFileSync } from "node:child_process";
import { existsSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { type Address, addressSetting, FatalError } from "@quorate/core";
import * as z from "zod";
import { parseFile } from "./json-file.ts";
import { writeWhole } from "./write-whole.ts";

/**
 * Folder of everything that belongs to the provider of a state folder.
 *
 * @param home - State folder.
 */
export function providerFolder(home: string): string {
  return join(home, "provider");
}

/**
 * Policy file: what is taken, and for how much.
 *
 * @param home - State folder.
 */
export function policyFile(home: string): string {
  return join(providerFolder(home), "policy.json");
}

/** Settings of the provider, written by `provider init`. */
export type ProviderSettings = {
  readonly version: 1;
  /** Account of bond and standing. */
  readonly provider: Address;
  /** Name of the agent's key file. */
  readonly agentKey: string;
  readonly isolation: "process" | "bubblewrap";
  readonly health: { readonly host: string; readonly port: number };
  /** Signed profile as relays take it; absent when none is shown. */
  readonly profile?: unknown;
};

const settingsSchema: z.ZodType<ProviderSettings, unknown> = z.strictObject({
  version: z.literal(1),
  provider: addressSetting,
  agentKey: z.string().min(1),
  isolation: z.enum(["process", "bubblewrap"]),
  health: z.strictObject({ host: z.string().min(1), port: z.int().min(0).max(65_535) }),
  profile: z.unknown().optional(),
}) as z.ZodType<ProviderSettings, unknown>;

function settingsFile(home: string): string {
  return join(providerFolder(home), "provider.json");
}

/**
 * Tells whether `provider init` wrote its settings.
 *
 * @param home - State folder.
 */
export function hasProvider(home: string): boolean {
  return existsSync(settingsFile(home));
}

/**
 * Reads the provider's settings.
 *
 * @param home - State folder.
 * @throws FatalError `CONFIG_NO_PROVIDER` before `provider init`, `CONFIG_INVALID` naming the fields that are wrong.
 */
export function readProvider(home: string): ProviderSettings {
  const file = settingsFile(home);
  if (!existsSync(file)) {
    throw new FatalError(
      "CONFIG_NO_PROVIDER",
      `There's no provider in ${home} yet. Make one with quorate provider setup.`,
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

/**
 * Writes the provider's settings, whole or not at all.
 *
 * @param home - State folder.
 * @param settings - What is written.
 */
export function writeProvider(home: string, settings: ProviderSettings): void {
  writeWhole(settingsFile(home), `${JSON.stringify(settings, null, 2)}\n`);
}

/** A running agent, as `provider start` notes it for `stop` and `status`. */
export type RunningAgent = { readonly pid: number; readonly healthUrl?: string | undefined };

const runningSchema = z.object({
  pid: z.int().positive(),
  startedAt: z.string().optional(),
  healthUrl: z.string().optional(),
});

function runFile(home: string): string {
  return join(providerFolder(home), "run.json");
}

/**
 * Notes this process as the running agent.
 *
 * @param home - State folder.
 * @param healthUrl - Where its health server listens, once it does.
 */
export function noteRunning(home: string, healthUrl?: string): void {
  writeWhole(runFile(home), `${JSON.stringify({ pid: process.pid, startedAt: startOf(process.pid), healthUrl })}\n`);
}

/**
 * Forgets the running agent, if it is this process.
 *
 * @param home - State folder.
 */
export function forgetRunning(home: string): void {
  if (readRunning(home)?.pid === process.pid) rmSync(runFile(home), { force: true });
}

/**
 * The agent that runs on a state folder.
 *
 * @param home - State folder.
 * @returns Undefined when none runs; a note that a killed one left does not count, even when another process has its number now.
 */
export function readRunning(home: string): RunningAgent | undefined {
  let noted: unknown;
  try {
    noted = parseFile(runFile(home));
  } catch {
    // No note, or no note of ours: then there is no process to speak to. The agent's own lock still lets no second one start.
    return undefined;
  }
  const parsed = runningSchema.safeParse(noted);
  if (!parsed.success) return undefined;
  const { pid, startedAt, healthUrl } = parsed.data;
  try {
    process.kill(pid, 0);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "EPERM") return undefined;
  }
  return startOf(pid) === startedAt ? { pid, healthUrl } : undefined;
}

/** When a process started, in this system's words. Undefined if it doesn't say, and then the number has to do. */
function startOf(pid: number): string | undefined {
  try {
    if (process.platform === "darwin") {
      // Every process must get the same text, whatever its language and time zone.
      const env = { LC_ALL: "C", TZ: "UTC" };
      return execFileSync("/bin/ps", ["-o", "lstart=", "-p", String(pid)], { env, encoding: "utf8" }).trim();
    }
    // The name in brackets may hold anything; the 20th word after it is the start time.
    return readFileSync(`/proc/${pid}/stat`, "utf8").split(") ").at(-1)?.split(" ")[19];
  } catch {
    return undefined;
  }
}
