import { spawn } from "node:child_process";
import { once } from "node:events";
import { constants } from "node:os";
import { fileURLToPath } from "node:url";
import { LauncherError } from "./launcher-error.mjs";

/**
 * Runs this command line again in a child process, and takes over its exit code.
 * @param {import("./parts.mjs").Parts} parts
 */
export async function restart({ node, market }) {
  const env = { ...process.env };
  if (market !== undefined) {
    // The market's processes inherit both variables. Packages in dist/node_modules are found without the hook.
    env.QUORATE_MARKET_FOLDER = market;
    const hook = new URL("./market-hook.mjs", import.meta.url).href;
    if (market !== fileURLToPath(new URL("../dist", import.meta.url)))
      env.NODE_OPTIONS = `${env.NODE_OPTIONS ?? ""} --import=${hook}`;
  }
  const launcher = fileURLToPath(new URL("./quorate.mjs", import.meta.url));
  // The IPC channel lets the CLI notice when this process dies, even by SIGKILL.
  const child = spawn(node, [launcher, ...process.argv.slice(2)], { stdio: [0, 1, 2, "ipc"], env });
  // A terminal sends Ctrl-C to both processes, but `kill` reaches only this one. So every signal is forwarded, and the
  // CLI treats two in quick succession as one. On Windows, forwarding a signal would kill the child.
  for (const signal of /** @type {const} */ (["SIGINT", "SIGTERM", "SIGHUP"]))
    process.on(signal, () => process.platform === "win32" || child.kill(signal));
  const [code, signal] = await once(child, "exit").catch((error) => {
    throw new LauncherError(
      "NODE_NOT_STARTED",
      `${node} couldn't be started: ${error.message}. Check that this user may run programs from that folder.`,
    );
  });
  process.exitCode = code ?? 128 + (constants.signals[/** @type {NodeJS.Signals} */ (signal)] ?? 0);
}
