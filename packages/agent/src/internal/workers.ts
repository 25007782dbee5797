// Both ends of a run on another machine. The worker gets one package's key and the relays' addresses, and nothing else
// of the agent.
import { join } from "node:path";
import type { Tasks, Workers } from "@quorate/cluster";
import {
  type Engine,
  type Logger,
  type MarketDomain,
  pause,
  ReportCode,
  type Requirements,
  RetryableError,
} from "@quorate/core";
import { engines } from "@quorate/sandbox";
import type { Isolation } from "@quorate/sandbox/node";
import { createRelayClient } from "@quorate/wire";
import { type ComputedAnswer, type RunOrder, runOrder, type SandboxPort, type WorkersPort } from "./answer.ts";
import { startLocalSandbox } from "./own-sandbox.ts";
import { createBlockCache } from "./shared-blocks.ts";

/** Where a package is found. */
type Source = { readonly urls: readonly string[]; readonly domain: MarketDomain };
type Task = { readonly order: RunOrder; readonly source: Source };

/** Steps of memory by which jobs find workers, MiB. */
const MEMORY_STEPS = [256, 512, 1_024, 2_048, 4_096];
const MIB = 2 ** 20;
/** Pauses before a package is looked for again, milliseconds. */
const BACKOFF_MS = { first: 1_000, longest: 30_000 } as const;

const getTaskKind = ({ name, version }: Engine, step: number | undefined): string => `run/${name}/${version}/${step}`;
const pickTaskKind = ({ engine, limits }: Requirements): string =>
  getTaskKind(
    engine,
    MEMORY_STEPS.find((step) => step * MIB >= limits.memoryBytes),
  );

/** The agent's end. */
export function createWorkersPort(workers: Pick<Workers, "slots" | "run">, source: Source): WorkersPort {
  return {
    slots: (requirements) => workers.slots(pickTaskKind(requirements)),
    async answer(order, { signal, onPhase }) {
      onPhase("queued");
      for (let pauseMs: number = BACKOFF_MS.first; ; pauseMs = Math.min(2 * pauseMs, BACKOFF_MS.longest)) {
        const running = { signal, onTaken: () => onPhase("running") };
        const answer = await workers.run(pickTaskKind(order.requirements), { order, source } satisfies Task, running);
        if (answer !== null) return answer as ComputedAnswer;
        onPhase("fetching");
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
  /** Most that one program gets; 256 MiB at least. */
  readonly memoryBytes: number;
  readonly logger: Logger;
  /**
   * Called when programs can't run here, at the start or later. The worker should end then, so that others get its
   * tasks.
   */
  readonly onBroken: (problem: string) => void;
  /** Instead of a process for each program. */
  readonly sandbox?: SandboxPort;
};

/**
 * What a worker needs to run the packages of agents.
 *
 * @param options Folder, isolation, memory.
 * @param signal Ends what it has started.
 * @returns Tasks for `runWorker`.
 */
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

  /** Null while a block is missing: whoever holds one back must not hold a slot. */
  const run = async ({ order, source }: Task, given: AbortSignal): Promise<ComputedAnswer | null> => {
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
    if (answer?.reportCode !== ReportCode.HostFailure) return answer;
    check();
    throw new RetryableError("TASK_FAILED", `This worker couldn't run the program: ${answer.detail}`);
  };
  const steps = MEMORY_STEPS.filter((step) => step * MIB <= memoryBytes);
  return Object.fromEntries(engines.flatMap((engine) => steps.map((step) => [getTaskKind(engine, step), run])));
}
