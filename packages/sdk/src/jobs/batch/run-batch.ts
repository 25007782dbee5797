import { FatalError, MAX_TASKS, RetryableError, utf8 } from "@quorate/core";
import { sha256 } from "viem";
import { encodeFiles } from "../../internal/encode-files.ts";
import { DEFAULT_TASKS_PER_JOB } from "../../tasks/trial.ts";
import type { JobClient } from "../client.ts";
import { agreeOnBatch } from "./agree.ts";
import { requireDistinctFiles } from "./files.ts";
import { BatchRunner } from "./runner.ts";
import { DEFAULT_SAMPLE_RATE } from "./sample.ts";
import type { BatchOptions, BatchOutput, BatchParameters } from "./types.ts";

/**
 * Runs a program once for each of many tasks. It splits them into jobs, checks a random sample on this machine, and
 * gives a job without a right result to a second panel, all within the total that `confirm` was shown. One job that
 * fails leaves the others alone, and is listed in `problems`. After a crash or an abort, the same call continues, and
 * pays for no job twice.
 *
 * @throws FatalError `BATCH_INVALID`, `BATCH_CHANGED`, `BUDGET_TOO_LOW`, `RUN_DECLINED`, `RUN_DAMAGED`; RetryableError
 *   `RUN_LOCKED`.
 */
export async function runBatch(
  client: JobClient,
  parameters: BatchParameters,
  options: BatchOptions = {},
): Promise<BatchOutput> {
  const { perJob = DEFAULT_TASKS_PER_JOB, sampleRate = DEFAULT_SAMPLE_RATE } = parameters;
  const { concurrency = 1 } = options;
  if (
    !(
      Number.isInteger(perJob) &&
      perJob >= 1 &&
      perJob <= MAX_TASKS &&
      sampleRate >= 0 &&
      sampleRate <= 1 &&
      concurrency >= 1
    )
  ) {
    throw new FatalError(
      "BATCH_INVALID",
      `A batch needs a whole \`perJob\` from 1 to ${MAX_TASKS}, a \`sampleRate\` from 0 to 1, ` +
        "and a `concurrency` of at least 1. You haven't paid.",
    );
  }
  requireDistinctFiles(parameters.package, parameters.tasks);
  const fingerprint = parameters.fingerprint ?? hashWork(parameters);
  const { chainId, market } = client.client;
  const name = parameters.id === undefined ? { fingerprint } : { id: parameters.id };
  const key = `batch-${hashJson([chainId, market.toLowerCase(), name]).slice(0, 32)}`;
  const unlock = await client.runStore.lock(key);
  if (unlock === undefined)
    throw new RetryableError(
      "RUN_LOCKED",
      "Another process or tab is working on this batch. Let it finish, or stop it and try again.",
    );
  try {
    const batch = await agreeOnBatch(client, { key, fingerprint }, parameters, options);
    return await new BatchRunner(client, batch, { ...parameters, sampleRate }, options).run();
  } finally {
    await unlock();
  }
}

/** The engine's version is left out, so that an update doesn't pay for an interrupted batch again. */
function hashWork({ package: { manifest, files }, tasks }: BatchParameters): string {
  const hashFiles = (own: typeof files): unknown =>
    Object.fromEntries([...encodeFiles(own)].map(([name, bytes]) => [name, sha256(bytes)]));
  return hashJson([
    { ...manifest, engine: manifest.engine.name },
    hashFiles(files),
    tasks.map((task) => ({ ...task, files: hashFiles(task.files ?? {}) })),
  ]);
}

/** The order of an object's members doesn't count. */
function hashJson(value: unknown): string {
  const json = JSON.stringify(value, (_, item: unknown) =>
    typeof item === "object" && item !== null && !Array.isArray(item)
      ? Object.fromEntries(Object.entries(item).sort(([a], [b]) => (a < b ? -1 : 1)))
      : item,
  );
  return sha256(utf8(json)).slice(2);
}
