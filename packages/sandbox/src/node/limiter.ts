import { spawn } from "node:child_process";
import { findTool } from "./isolation.ts";

/** Runs `prlimit` once. */
export type Limiter = {
  /**
   * Applies the limits, and returns whether that worked.
   *
   * @param args For `prlimit`. They must not contain spaces.
   */
  set(args: readonly string[]): Promise<boolean>;
  /** Ends it unused. */
  end(): void;
};

/**
 * Prestarts `prlimit` and has it wait for its arguments, since spawning costs 50 ms per GiB of the parent's memory.
 * Returns undefined if it isn't installed.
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
  // The exit status is more informative than the broken pipe. If spawning failed, there is no pipe.
  tool.stdin?.on("error", () => {});
  return {
    set(args) {
      tool.stdin?.end(`${args.join(" ")}\n`);
      return ended;
    },
    end: () => void tool.stdin?.end(),
  };
}
