import { execFileSync } from "node:child_process";
import { existsSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { type Address, addressSetting, FatalError } from "@quorate/core";
import * as z from "zod";
import { parseFile } from "../input/json-file.ts";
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
  readonly isolation: "process" | "bubblewrap";
  readonly health: { readonly host: string; readonly port: number };
  /** The signed profile for relays. Absent if the provider publishes none. */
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

export function writeProvider(home: string, settings: ProviderSettings): void {
  safeWriteFile(settingsFile(home), `${JSON.stringify(settings, null, 2)}\n`);
}

/** A running agent, as `provider start` records it for `stop` and `status`. */
export type RunningAgent = { readonly pid: number; readonly healthUrl?: string | undefined };

const runningSchema = z.object({
  pid: z.int().positive(),
  startedAt: z.string().optional(),
  healthUrl: z.string().optional(),
});

function runFile(home: string): string {
  return join(providerFolder(home), "run.json");
}

/** Records this process as the running agent, with its health URL once that is known. */
export function recordRunning(home: string, healthUrl?: string): void {
  safeWriteFile(
    runFile(home),
    `${JSON.stringify({ pid: process.pid, startedAt: readStartTime(process.pid), healthUrl })}\n`,
  );
}

/** Deletes the record of the running agent, if it's this process. */
export function clearRunning(home: string): void {
  if (readRunning(home)?.pid === process.pid) rmSync(runFile(home), { force: true });
}

/** The agent running on a state folder, if any. A killed agent's record doesn't count, even if its PID was reused. */
export function readRunning(home: string): RunningAgent | undefined {
  let noted: unknown;
  try {
    noted = parseFile(runFile(home));
  } catch {
    // No valid record, so there is no process to signal. The agent's own lock still prevents a second one from
    // starting.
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
  return readStartTime(pid) === startedAt ? { pid, healthUrl } : undefined;
}

/** A process's start time in the system's own format. Undefined if unavailable, and then the PID has to do. */
function readStartTime(pid: number): string | undefined {
  try {
    if (process.platform === "darwin") {
      // Every process must get the same text, whatever its locale and time zone.
      const env = { LC_ALL: "C", TZ: "UTC" };
      return execFileSync("/bin/ps", ["-o", "lstart=", "-p", String(pid)], { env, encoding: "utf8" }).trim();
    }
    // The name in parentheses can contain anything. The 20th field after it is the start time.
    return readFileSync(`/proc/${pid}/stat`, "utf8").split(") ").at(-1)?.split(" ")[19];
  } catch {
    return undefined;
  }
}
