// Runs the command and leaves nothing of it behind.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { constants } from "node:os";
import { delimiter } from "node:path";

/** Two signals this close are one Ctrl-C: the terminal sends it to the whole group, and npm passes it on as well. */
const SAME_INTERRUPT_MS = 500;
/** How often it is looked whether npm is still there. */
const LOOK_MS = 1_000;
/** A command that was asked to end gets this long to put its state away. */
const GRACE_MS = 20_000;
/** What a finished command left running gets this long. */
const LEFTOVER_GRACE_MS = 3_000;

/**
 * The environment of everything that is run: tools first on the path, no telemetry, no look for updates.
 * @param {NodeJS.ProcessEnv} env
 * @param {string[]} path folders to put first
 * @returns {NodeJS.ProcessEnv}
 */
export function quietEnvironment(env, path) {
  return {
    ...env,
    PATH: [...path, env.PATH ?? ""].join(delimiter),
    HARDHAT_DISABLE_TELEMETRY: "true",
    DO_NOT_TRACK: "1",
    NO_UPDATE_NOTIFIER: "1",
  };
}

/** Tells whether the group has a member. @param {number} group @param {NodeJS.Signals | 0} signal */
function signalGroup(group, signal) {
  try {
    process.kill(-group, signal);
    return true;
  } catch (error) {
    return /** @type {NodeJS.ErrnoException} */ (error).code === "EPERM";
  }
}

/**
 * Runs a program in a process group of its own, passes signals on and ends whatever it leaves behind. The first interrupt asks the
 * group to end, the second kills it.
 * @param {{ file: string, args: string[], env: NodeJS.ProcessEnv, say: (line: string) => void, cwd?: string, stdio?: import("node:child_process").StdioOptions }} options
 * @returns {Promise<number>} its exit code; 128 + number for a signal, as shells have it
 */
export async function runCommand({ file, args, env, say, cwd, stdio = "inherit" }) {
  const child = spawn(file, args, { env, cwd, stdio, detached: true });
  /** @param {NodeJS.Signals} signal */
  const pass = (signal) => child.pid !== undefined && signalGroup(child.pid, signal);
  let firstAt = 0;
  /** @type {NodeJS.Timeout | undefined} */
  let timer;
  /** @param {NodeJS.Signals} signal */
  const onEnd = (signal) => {
    const now = Date.now();
    if (firstAt === 0) {
      firstAt = now;
      pass(signal);
      timer = setTimeout(() => {
        say(`Still running ${GRACE_MS / 1000} s after ${signal}: killed.`);
        pass("SIGKILL");
      }, GRACE_MS);
    } else if (now - firstAt > SAME_INTERRUPT_MS) pass("SIGKILL");
  };
  const onStop = () => {
    pass("SIGSTOP");
    process.kill(process.pid, "SIGSTOP");
  };
  /** @type {Partial<Record<NodeJS.Signals, (signal: NodeJS.Signals) => void>>} */
  const handlers = {
    SIGINT: onEnd,
    SIGTERM: onEnd,
    SIGHUP: onEnd,
    SIGQUIT: onEnd,
    SIGTSTP: onStop,
    SIGCONT: pass,
    SIGWINCH: pass,
  };
  for (const [signal, handler] of Object.entries(handlers)) process.on(signal, handler);
  // A SIGTERM ends npm and its shell, which does not pass it on.
  const parent = process.ppid;
  const looking = setInterval(() => {
    if (env.npm_lifecycle_event === undefined || process.ppid === parent) return;
    clearInterval(looking);
    onEnd("SIGTERM");
  }, LOOK_MS);
  try {
    // "exit", not "close": a leftover that holds the output open must not keep us.
    const [code, signal] = await once(child, "exit");
    await endLeftovers(/** @type {number} */ (child.pid));
    return code ?? 128 + (constants.signals[/** @type {NodeJS.Signals} */ (signal)] ?? 0);
  } finally {
    clearTimeout(timer);
    clearInterval(looking);
    for (const [signal, handler] of Object.entries(handlers)) process.off(signal, handler);
  }
}

/** @param {number} group */
async function endLeftovers(group) {
  if (!signalGroup(group, "SIGTERM")) return;
  for (let waited = 0; waited < LEFTOVER_GRACE_MS; waited += 50) {
    if (!signalGroup(group, 0)) return;
    await new Promise((resolve) => setTimeout(resolve, 50));
  }
  signalGroup(group, "SIGKILL");
}
