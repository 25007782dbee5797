// Sets the clocks of commands and pages to the chain's.
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import type { RunOptions, User } from "../../../test/e2e/support/user.ts";

/** The most that one step may take, so that a command that retries forever fails the scenario. */
export const STEP_LIMIT_MS = 240_000;

/** Moves `Date` ahead. Its source runs in other processes and in pages, so it uses nothing else from this file. */
export function advanceDate(aheadMs: number): void {
  const Earlier = Date;
  class Later extends Earlier {
    constructor(...parts: unknown[]) {
      super(...((parts.length === 0 ? [Later.now()] : parts) as [number]));
    }

    static override now(): number {
      return Earlier.now() + aheadMs;
    }

    static override [Symbol.hasInstance](value: unknown): boolean {
      return value instanceof Earlier;
    }
  }
  globalThis.Date = Later as DateConstructor;
}

/** Node writes a response's `Date` header from the real clock, and clients compare theirs with it. */
const PRELOAD = `(${advanceDate})(Number(process.env.CLOCK_AHEAD_MS));
require("node:diagnostics_channel").subscribe("http.server.request.start", ({ response }) => {
  response.setHeader("date", new Date().toUTCString());
});`;

/** Gives each command a time limit, and the chain's clock as of its start. */
export function withClock(user: User, getAheadMs: () => number): User {
  const preload = join(user.folder, "clock.cjs");
  writeFileSync(preload, PRELOAD);

  const extend = (options: RunOptions = {}): RunOptions => {
    const aheadMs = getAheadMs();
    const clock = aheadMs > 0 && { NODE_OPTIONS: `--require "${preload}"`, CLOCK_AHEAD_MS: String(aheadMs) };
    return { ...options, timeoutMs: STEP_LIMIT_MS, env: { ...options.env, ...clock } };
  };
  return {
    ...user,
    shell: (script, options) => user.shell(script, extend(options)),
    open: (line, options) => user.open(line, extend(options)),
  };
}
