import { isQuorateError, type Logger, silentLogger } from "@quorate/core/internal";

/** Settings of {@link runService}. */
export type RunServiceOptions = {
  /** Time for a graceful end after the first signal; 10 s by default. */
  readonly deadlineMs?: number;
  readonly logger?: Logger;
  /** The signals that trigger a shutdown. */
  readonly signals?: readonly NodeJS.Signals[];
  /**
   * Exits immediately, at the deadline or on a second signal. Pass `process.exit`, which libraries must not call
   * themselves.
   */
  readonly exit: (code: number) => void;
};

/** Exit codes of a service. */
const serviceExitCodes = { ok: 0, failed: 1, forced: 130 } as const;

/**
 * Runs a service until it ends or is signaled. The first signal aborts it. A second one, or the deadline, forces an
 * exit.
 *
 * @param main Runs until its signal aborts, then cleans up and returns.
 * @returns The exit code: 0 after a graceful shutdown, or 1 if `main` threw, which is logged.
 */
export async function runService(
  main: (signal: AbortSignal) => Promise<void>,
  options: RunServiceOptions,
): Promise<number> {
  const { deadlineMs = 10_000, logger = silentLogger, signals = ["SIGINT", "SIGTERM"], exit } = options;
  const abort = new AbortController();
  let deadline: NodeJS.Timeout | undefined;
  const force = (why: string): void => {
    logger.error("service.forced", { why });
    exit(serviceExitCodes.forced);
  };
  const onSignal = (signal: NodeJS.Signals): void => {
    if (abort.signal.aborted) {
      force(`second signal ${signal}`);
      return;
    }
    logger.info("service.stopping", { signal, deadlineMs });
    deadline = setTimeout(() => force("deadline"), deadlineMs);
    abort.abort(new DOMException(`stopped by ${signal}`, "AbortError"));
  };
  for (const signal of signals) process.on(signal, onSignal);
  let code: number = serviceExitCodes.ok;
  try {
    await main(abort.signal);
  } catch (error) {
    const onlyAborted =
      abort.signal.aborted && (error === abort.signal.reason || (error as Error | undefined)?.name === "AbortError");
    if (!onlyAborted) {
      code = serviceExitCodes.failed;
      logger.error("service.failed", { code: isQuorateError(error) ? error.code : undefined, error });
    }
  } finally {
    abort.abort();
    clearTimeout(deadline);
    for (const signal of signals) process.off(signal, onSignal);
    logger.info("service.stopped", { code });
  }
  return code;
}
