// Both sides of a remote run. The worker only gets one package key and the relay URLs.
import { join } from "node:path";
import type { Tasks, Workers } from "@quorate/cluster/internal";
import {
  type Engine,
  isQuorateError,
  type Logger,
  type MarketDomain,
  pause,
  ReportCode,
  type Requirements,
  RetryableError,
} from "@quorate/core/internal";
import { engines } from "@quorate/sandbox/internal";
import type { Isolation } from "@quorate/sandbox/internal/node";
import { createRelayClient } from "@quorate/wire";
import {
  type ComputedAnswer,
  MAX_MISSING_MS,
  type RunOrder,
  report,
  runOrder,
  type SandboxPort,
  type WorkersPort,
} from "../performing/answer.ts";
import { createBlockCache } from "../performing/shared-blocks.ts";
import { startLocalSandbox } from "./local-sandbox.ts";

/** Where a package is found. */
type Source = { readonly urls: readonly string[]; readonly domain: MarketDomain };
type Task = {
  readonly order: RunOrder;
  readonly source: Source;
  /** Whether a block has been missing for so long that the worker reports it. */
  readonly isOverdue?: boolean;
};

/** Memory tiers in MiB, used to match jobs to workers. */
const MEMORY_STEPS = [256, 512, 1_024, 2_048, 4_096];
const MIB = 2 ** 20;
/** Delays between attempts to fetch a package. */
const BACKOFF_MS = { first: 1_000, longest: 30_000 } as const;

const getTaskKind = ({ name, version }: Engine, step: number | undefined): string => `run/${name}/${version}/${step}`;
const pickTaskKind = ({ engine, limits }: Requirements): string =>
  getTaskKind(
    engine,
    MEMORY_STEPS.find((step) => step * MIB >= limits.memoryBytes),
  );

/** The agent's side. */
export function createWorkersPort(workers: Pick<Workers, "slots" | "run">, source: Source): WorkersPort {
  return {
    slots: (requirements) => workers.slots(pickTaskKind(requirements)),
    async answer(order, { signal, onPhase, onMissing, enter }) {
      onPhase("queued");
      let missingMs = 0;
      for (let pauseMs: number = BACKOFF_MS.first; ; pauseMs = Math.min(2 * pauseMs, BACKOFF_MS.longest)) {
        const running = { signal, onTaken: () => onPhase("running") };
        const task: Task = { order, source, isOverdue: missingMs > MAX_MISSING_MS };
        const leave = await enter?.(signal);
        const answer = await workers.run(pickTaskKind(order.requirements), task, running).finally(leave);
        if (answer !== null) return answer as ComputedAnswer;
        onPhase("fetching");
        onMissing?.();
        missingMs += pauseMs;
        await pause(pauseMs, signal);
      }
    },
  };
}

/** Settings of {@link runTasks}. */
export type RunTasksOptions = {
  /** Folder for interpreters, which is safe to delete. */
  readonly cacheDir: string;
  readonly isolation: Isolation;
  /** Memory limit per program. At least 256 MiB. */
  readonly memoryBytes: number;
  readonly logger: Logger;
  /**
   * Called if programs can't run here, at startup or later. The worker should then exit, so that others take its tasks.
   */
  readonly onBroken: (problem: string) => void;
  /** Replaces the default of one process per program. */
  readonly sandbox?: SandboxPort;
};

/** Creates the `runWorker` tasks that run agents' packages. Aborting the signal stops whatever they started. */
export async function runTasks(options: RunTasksOptions, signal: AbortSignal): Promise<Tasks> {
  const { cacheDir, isolation, memoryBytes, logger } = options;
  const { sandbox, problem } =
    options.sandbox === undefined
      ? await startLocalSandbox({
          isolation,
          limits: { memoryBytes },
          keep: join(cacheDir, "programs"),
          logger,
          signal,
        })
      : { sandbox: options.sandbox, problem: () => undefined };
  const check = (): void => {
    const found = problem();
    if (found !== undefined) options.onBroken(found);
  };
  check();
  const sharedBlocks = createBlockCache(join(cacheDir, "shared"));

  /** Returns null while a block is missing, so that withholding a block can't tie up a slot. */
  const run = async ({ order, source, isOverdue }: Task, given: AbortSignal): Promise<ComputedAnswer | null> => {
    const missing = new AbortController();
    const ended = AbortSignal.any([given, missing.signal]);
    const client = createRelayClient({ ...source, logger, signal: ended });
    const getBlock: typeof client.getBlock = (...asked) =>
      client.getBlock(...asked).catch((error: unknown) => {
        missing.abort(error);
        throw error;
      });
    const ports = { relays: { getBlock }, sandbox, sharedBlocks, signal: ended };
    const answer = await runOrder(order, { ...ports, enter: async () => () => {}, onPhase: () => {} }).catch(
      () => null,
    );
    if (isOverdue && isQuorateError(missing.signal.reason, "BLOCK_NOT_FOUND"))
      return report(ReportCode.PackageUnavailable, missing.signal.reason.message);
    if (answer?.reportCode !== ReportCode.HostFailure) return answer;
    check();
    throw new RetryableError("TASK_FAILED", `This worker couldn't run the program: ${answer.detail}`);
  };
  const steps = MEMORY_STEPS.filter((step) => step * MIB <= memoryBytes);
  return Object.fromEntries(engines.flatMap((engine) => steps.map((step) => [getTaskKind(engine, step), run])));
}
