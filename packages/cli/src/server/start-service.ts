// Ends `join` with a systemd user service, which needs no privileges.
import { execFile } from "node:child_process";
import { existsSync } from "node:fs";
import { promisify } from "node:util";
import { FatalError, pause, RetryableError } from "@quorate/core/internal";
import type { Context } from "../framework/context.ts";
import { withoutResult } from "../framework/subcommand.ts";
import { homeFolder } from "../state/config.ts";
import { getUnitName, install, type Server } from "./install-service.ts";
import { findProcess, type RunningAgent } from "./running.ts";

const COMMAND_TIMEOUT_MS = 30_000;
const START_TIMEOUT_MS = 120_000;
const POLL_MS = 250;

/**
 * Whether an agent becomes a service. By default, scripts keep theirs in the foreground. So do other state folders than
 * the usual one, since a user has only one unit for each role.
 *
 * @param chosen - `--service` or `--no-service`.
 */
export function wantsService({ home, output }: Pick<Context, "home" | "output">, chosen: boolean | undefined): boolean {
  const isInteractive = process.stdin.isTTY === true && !output.json;
  return chosen ?? (isInteractive && existsSync("/run/systemd/system") && home === homeFolder(undefined, {}));
}

/** @throws FatalError `USAGE_SERVICE` */
export function refuseRoot(): void {
  if (process.getuid?.() !== 0) return;

  throw new FatalError(
    "USAGE_SERVICE",
    "An agent handles what strangers send, so its service doesn't run as root. Nothing was changed. " +
      "Add --no-start, and then run quorate compose. Or join as another user: " +
      "useradd --create-home quorate && loginctl enable-linger quorate && su --login quorate",
  );
}

/** Lets this user's services start on boot, or says why they can't. */
export async function enableUserServices(): Promise<string | undefined> {
  const uid = String(process.getuid?.());
  try {
    // Without lingering, a user's services start at login and stop at logout.
    const lingers = await run("loginctl", "show-user", uid, "--property=Linger", "--value").catch(() => "no");
    if (lingers !== "yes") await run("loginctl", "--no-ask-password", "enable-linger", uid);

    await run("systemctl", "--user", "daemon-reload");
    return undefined;
  } catch (error) {
    const { message, cause } = error as FatalError;
    if ((cause as NodeJS.ErrnoException).code === "ENOENT") return "This machine has no systemd.";
    return `${message} Run sudo loginctl enable-linger ${uid}, and then this command again.`;
  }
}

/**
 * Installs and starts an agent's service, and waits until the agent is up.
 *
 * @param folder - Where the agent records its process.
 * @throws FatalError `SERVICE_EXISTS`, `USAGE_SERVICE`; RetryableError `SETUP_INCOMPLETE`
 */
export async function startService(context: Context, server: Server, folder: string): Promise<void> {
  const unit = getUnitName(server);
  const log = `journalctl --user -fu ${unit}`;

  await install(withoutResult(context), server, { copiesKey: true });
  await run("systemctl", "--user", "daemon-reload");
  await run("systemctl", "--user", "enable", "--now", unit);

  const agent = await waitForAgent(context, folder);
  if (agent === undefined)
    throw new RetryableError("SETUP_INCOMPLETE", `The service ${unit} is installed, but isn't up yet. See why: ${log}`);

  context.output.result({ service: unit, ...agent }, [
    `Your agent runs as the service ${unit}, and starts again after a reboot.`,
    `Its log: ${log}`,
  ]);
}

async function waitForAgent({ output, signal }: Context, folder: string): Promise<RunningAgent | undefined> {
  output.progress("waiting for your agent");
  for (let waitedMs = 0; waitedMs < START_TIMEOUT_MS; waitedMs += POLL_MS) {
    const agent = findProcess(folder);
    if (agent?.healthUrl !== undefined) return agent;
    await pause(POLL_MS, signal);
  }
  return undefined;
}

async function run(program: string, ...words: readonly string[]): Promise<string> {
  // `su` and `sudo` don't say where the user's systemd listens.
  const env = { XDG_RUNTIME_DIR: `/run/user/${process.getuid?.()}`, ...process.env };
  try {
    const { stdout } = await promisify(execFile)(program, words, { env, timeout: COMMAND_TIMEOUT_MS });
    return stdout.trim();
  } catch (cause) {
    const reason = (cause as { stderr?: string }).stderr?.trim().replace(/\.$/, "") || "no answer";
    throw new FatalError("USAGE_SERVICE", `${program} ${words.join(" ")} failed: ${reason}.`, { cause });
  }
}
