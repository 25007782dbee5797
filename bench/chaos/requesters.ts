// The ways in which a chaos run calls `runJob`: on its long-lived connection, or in a process of its own.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import type { Hex } from "@quorate/core/internal";
import { getJob } from "@quorate/sdk/actions";
import type { JobRequest } from "@quorate/sdk/internal/node";
import { until } from "@quorate/testkit";
import { startActor } from "../../packages/devnet/src/processes.ts";
import { type connectToMarket, repeatIfRetryable } from "../lib/connect.ts";
import type { Site } from "./site.ts";

type JobEvent = { readonly type: string; readonly jobId: Hex };
type Output = { readonly jobId: Hex; readonly text: string };
type Call = { readonly signal: AbortSignal; onEvent(event: JobEvent): void; onRetry(text: string): void };

/** Runs a job to its result, and repeats the call after a retryable error. */
export type Requester = (site: Site, request: JobRequest, call: Call) => Promise<Output>;

/** What a requester's process is to do. */
export type Task = {
  readonly market: Parameters<typeof connectToMarket>[0];
  readonly network: object;
  readonly request: JobRequest;
};

/** What it sends back. */
export type Report = { readonly event: JobEvent } | { readonly retry: string } | { readonly output: Output };

/** Uses the connection that the run made at its start, with an `id`. */
export const runConnected: Requester = ({ requester }, request, { signal, onEvent, onRetry }) => {
  const named = { ...request, id: crypto.randomUUID() };
  const call = () =>
    requester.connection.runJob(named, { signal, onEvent: (event) => "jobId" in event && onEvent(event) });
  return repeatIfRetryable(call, signal, onRetry);
};

/** Connects anew, in a process that knows nothing about the endpoints yet. The call has no `id`. */
export const runInProcess: Requester = async ({ market, requester }, request, { signal, onEvent, onRetry }) => {
  signal.throwIfAborted();
  const logFile = join(market.folder, "logs", "requester-call.log");
  const main = fileURLToPath(new URL("requester-process.ts", import.meta.url));
  const files = { folder: market.folder, requester: { home: market.requester.home } };
  const task: Task = { market: files, network: requester.network, request };
  const actor = startActor({ name: "requester", main, args: [JSON.stringify(task)], logFile });

  const { promise, resolve, reject } = Promise.withResolvers<Output>();
  const kill = (): void => actor.signal("SIGKILL");
  signal.addEventListener("abort", kill);
  void actor.exited.then(() => reject(signal.reason ?? new Error(readFileSync(logFile, "utf8").slice(-1_000))));
  actor.onMessage((message) => {
    const report = message as Report;
    if ("event" in report) onEvent(report.event);
    else if ("retry" in report) onRetry(report.retry);
    else resolve(report.output);
  });

  try {
    return await promise;
  } finally {
    signal.removeEventListener("abort", kill);
    await actor.stop();
  }
};

/** Kills the process once the chain has its payment, which it may not know yet. Another then repeats the call. */
export const runKilled: Requester = async (site, request, call) => {
  const { client, deployment } = site.market;
  const killer = new AbortController();
  const signal = AbortSignal.any([call.signal, killer.signal]);

  let jobId: Hex | undefined;
  const onEvent = (event: JobEvent): void => {
    jobId = event.jobId;
    call.onEvent(event);
  };
  let isOver = false;
  const first = runInProcess(site, request, { ...call, signal, onEvent })
    .then(
      () => new Error("The requester finished before it was killed."),
      (error: unknown) => error,
    )
    .finally(() => {
      isOver = true;
    });

  const isPaid = async (): Promise<boolean> =>
    jobId !== undefined && (await getJob({ public: client, ...deployment }, { jobId })).phase !== "none";
  await until(async () => isOver || (await isPaid()), { timeoutMs: Number.POSITIVE_INFINITY, everyMs: 100 });
  killer.abort();

  const ending = await first;
  if (ending !== killer.signal.reason) throw ending;

  call.onRetry("SIGKILL");
  return runInProcess(site, request, call);
};
