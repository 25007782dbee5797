import type { Manifest } from "@quorate/core";
import { ARCHIVE_END_BYTES, createArchive, type Entry, entryBytes } from "./archive.ts";
import { DIAGNOSTICS_BYTES, type EngineInput, type EngineResult, type EngineUsage, NO_USAGE } from "./engine.ts";

type Run = (input: EngineInput) => Promise<EngineResult>;

/**
 * Runs a program once for each task of its manifest. A task that fails leaves the others alone.
 *
 * @param input Manifest with tasks, and files.
 * @param run Runs one.
 * @returns A tar archive (POSIX ustar): what task 1 wrote is the file `1`; a failure is `1.failed`, as JSON with its
 *   cause and exit code. What only this host can't do ends them all: other hosts may get further, so it can't be part
 *   of an answer.
 */
export async function runTasks(input: EngineInput, run: Run): Promise<EngineResult> {
  const { tasks = [], ...rest } = input.manifest;
  const limits = getTaskLimits(rest, tasks.length);
  const entries: Entry[] = [];
  const said: string[] = [];
  let usage: EngineUsage = NO_USAGE;
  for (const [index, { args, stdin = rest.stdin }] of tasks.entries()) {
    const own = { ...rest, args: [...rest.args, ...args], ...(stdin === undefined ? {} : { stdin }), limits };
    const result = await run({ ...input, manifest: own });
    usage = {
      fuel: usage.fuel + result.usage.fuel,
      memoryBytes: Math.max(usage.memoryBytes, result.usage.memoryBytes),
      outputBytes: 0,
    };
    if (result.kind === "report") return { ...result, usage };
    // It is no program for the others either.
    if (result.kind === "failed" && result.cause === "ProgramInvalid") return { ...result, usage };
    if (result.kind === "ok") entries.push({ name: `${index + 1}`, content: result.output });
    else {
      const { cause, exitCode } = result;
      const content = new TextEncoder().encode(JSON.stringify({ cause, exitCode }));
      entries.push({ name: `${index + 1}.failed`, content });
    }
    if (result.diagnostics !== "") said.push(`task ${index + 1}: ${result.diagnostics.trimEnd()}`);
  }
  const output = createArchive(entries);
  return {
    kind: "ok",
    output,
    usage: { ...usage, outputBytes: output.length },
    diagnostics: said.join("\n").slice(0, DIAGNOSTICS_BYTES),
  };
}

/** What each task may use, so that all of them keep the limits of the whole. Memory is given back between them. */
function getTaskLimits({ limits }: Pick<Manifest, "limits">, count: number): Manifest["limits"] {
  // Each has a header and is filled up to a whole block.
  const outputBytes = Math.floor((limits.outputBytes - ARCHIVE_END_BYTES) / count) - entryBytes("", 1);
  return { ...limits, fuel: Math.max(1, Math.floor(limits.fuel / count)), outputBytes: Math.max(0, outputBytes) };
}
