import { isQuorateError, type Logger, type Package, pause } from "@quorate/core/internal";
import { type RunResult, supports } from "@quorate/sandbox/internal";
import {
  checkHost,
  type HostLimits,
  type Isolation,
  ProcessesAhead,
  runIsolated,
  type StartedProcess,
} from "@quorate/sandbox/internal/node";
import type { SandboxPort } from "../performing/answer.ts";

/** The agent's local sandbox, and whether it works on this machine. */
export type LocalSandbox = {
  /** Supports no engine while programs cannot run here, so that the agent offers nothing. */
  readonly sandbox: SandboxPort;
  /** Why programs cannot run here; undefined once they can. */
  problem(): string | undefined;
  /** Resolves when programs can run here, or on abort. */
  readonly works: Promise<void>;
};

/** Delay before a failed host check is retried. */
const RETRY_MS = 60_000;

/**
 * Runs each program in its own process once the host check has passed. The check restarts if programs stop working.
 *
 * @param options `check`, `run` and `retryMs` are for tests.
 */
export async function startLocalSandbox({
  isolation,
  limits,
  keep,
  isTried = false,
  logger,
  signal,
  check = checkHost,
  run = runIsolated,
  retryMs = RETRY_MS,
}: {
  readonly isolation: Isolation;
  readonly limits: Partial<HostLimits>;
  /** Cache folder for prepared interpreters. */
  readonly keep?: string;
  /** Whether the caller has just run the host check. */
  readonly isTried?: boolean;
  readonly logger: Logger;
  readonly signal: AbortSignal;
  readonly check?: typeof checkHost;
  readonly run?: typeof runIsolated;
  readonly retryMs?: number;
}): Promise<LocalSandbox> {
  let problem: string | undefined;
  const note = (error: unknown): void => {
    problem = error instanceof Error ? error.message : String(error);
    logger.error("no_offers", { why: problem });
  };

  const checkOnce = async (): Promise<void> => {
    try {
      await check({ isolation, limits });
      const isBack = problem !== undefined;
      problem = undefined;
      if (isBack) logger.info("offers_again");
    } catch (error) {
      note(error);
    }
  };

  const recheckUntilFixed = async (): Promise<void> => {
    while (problem !== undefined && !signal.aborted) {
      await pause(retryMs, signal).catch(() => {});
      if (!signal.aborted) await checkOnce();
    }
  };

  const ahead = new ProcessesAhead({ isolation, keep });
  const runIn = async (
    pkg: Package,
    options: { readonly signal: AbortSignal },
    started?: StartedProcess,
  ): Promise<RunResult> => {
    try {
      return await run(pkg, { isolation, limits, keep, started, ...options });
    } catch (error) {
      // If there is a known problem, the check is already being retried.
      if (isQuorateError(error, "ISOLATION_UNAVAILABLE") && problem === undefined) {
        note(error);
        void checkOnce().then(recheckUntilFixed);
      }
      throw error;
    }
  };

  if (!isTried) await checkOnce();
  return {
    sandbox: {
      supports: (requirements) => problem === undefined && supports(requirements),
      run: (pkg, options) => runIn(pkg, options),
      expect: (requirements) => {
        const expected = ahead.expect(requirements);
        return {
          run: async (pkg, options) => runIn(pkg, options, await expected.take(pkg.manifest)),
          end: expected.end,
        };
      },
    },
    problem: () => problem,
    works: recheckUntilFixed(),
  };
}
