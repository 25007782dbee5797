import { pause, RetryableError } from "@quorate/core/internal";

/**
 * Runs a task, and restarts it after a lost connection.
 *
 * @param follow - Must be safe to start again.
 * @param onProblem - Gets each failure, and undefined once a retry has lasted a while.
 */
export async function keepTrying(
  follow: () => Promise<void>,
  onProblem: (error: unknown) => void,
  signal: AbortSignal,
  pauseMs = 3_000,
): Promise<void> {
  const tell = (error?: unknown): void => {
    if (!signal.aborted) onProblem(error);
  };
  while (!signal.aborted) {
    const holds = setTimeout(tell, pauseMs);
    try {
      await follow();
      return tell();
    } catch (error) {
      tell(error);
      if (!(error instanceof RetryableError)) return;
    } finally {
      clearTimeout(holds);
    }
    await pause(pauseMs, signal).catch(() => {});
  }
}
