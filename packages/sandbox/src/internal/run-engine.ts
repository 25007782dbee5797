import type { Engine } from "@quorate/core/internal";
import type { Observation } from "../result.ts";
import { type EngineInput, type EngineResult, NO_USAGE } from "./engine.ts";
import { isKnownEngine } from "./engines.ts";
import { hasLauncher } from "./launcher-files.ts";
import { runTasks } from "./run-tasks.ts";
import { Trace } from "./trace.ts";

type Run = (input: EngineInput) => Promise<EngineResult>;

/** Loads only the named engine, which halves the startup time of a single-program process. */
export async function loadEngine(name: Engine["name"]): Promise<Run> {
  switch (name) {
    case "wasi-p1":
      return (await import("./wasi/run.ts")).runWasi;
    case "quickjs":
      return (await import("./quickjs/run.ts")).runQuickjs;
    default:
      return name satisfies never;
  }
}

/** Runs a package in the engine that its manifest names. */
export async function runEngine(input: EngineInput): Promise<EngineResult> {
  const { engine, shared = {} } = input.manifest;
  if (!isKnownEngine(engine)) {
    const detail = `The engine ${engine.name} ${engine.version} is not installed here.`;
    return { kind: "report", code: "EngineUnavailable", detail, usage: NO_USAGE };
  }
  const missing = Object.keys(shared).find((name) => !input.files.has(name));
  if (missing !== undefined) {
    return {
      kind: "report",
      code: "PackageUnavailable",
      detail: `The shared file ${missing} is missing.`,
      usage: NO_USAGE,
    };
  }

  const run = await loadEngine(engine.name);
  const opened = new Set<string>();
  // Without a launcher, JavaScript looks its files up where the host doesn't see it.
  const trace = input.traces && (engine.name === "wasi-p1" || hasLauncher(input.files)) ? new Trace() : undefined;
  const observed = new Set<Observation>();
  const watched: EngineInput = {
    ...input,
    onOpen: (name) => opened.add(name),
    onTrace: trace?.add.bind(trace),
    onObserve: input.traces ? (observation) => observed.add(observation) : undefined,
  };

  const result = await (input.manifest.tasks === undefined ? run(watched) : runTasks(watched, run));
  if (result.kind === "report") return result;
  return {
    ...result,
    ...(opened.size > 0 && { openedFiles: [...opened] }),
    ...(trace && { trace: trace.list() }),
    ...(observed.size > 0 && { observed: [...observed] }),
  };
}
