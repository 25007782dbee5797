import { spawn } from "node:child_process";
import { findTool } from "./isolation.ts";

/** Runs `prlimit` once. */
export type Limiter = {
  /**
   * Tells whether the limits were set.
   *
   * @param args For `prlimit`, without spaces in them.
   */
  set(args: readonly string[]): Promise<boolean>;
  /** Lets it go unused. */
  end(): void;
};

/**
 * Starts what sets the limits of another process, and has it wait for them: starting anything takes a parent 50 ms for
 * each GiB that it has.
 *
 * @returns Undefined where the tool isn't installed.
 */
export function startLimiter(): Limiter | undefined {
  const [shell, prlimit] = [findTool("sh"), findTool("prlimit")];
  if (shell === undefined || prlimit === undefined) return undefined;
  const tool = spawn(shell, ["-c", 'read -r limits && exec "$0" $limits', prlimit], {
    stdio: ["pipe", "ignore", "ignore"],
    env: {},
  });
  const ended = new Promise<boolean>((resolve) => {
    tool.on("error", () => resolve(false));
    tool.on("close", (code) => resolve(code === 0));
  });
  // How it ended tells more than the broken pipe. Where nothing could be started, there is no pipe.
  tool.stdin?.on("error", () => {});
  return {
    set(args) {
      tool.stdin?.end(`${args.join(" ")}\n`);
      return ended;
    },
    end: () => void tool.stdin?.end(),
  };
}
