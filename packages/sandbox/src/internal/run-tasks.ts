import type { Manifest } from "@quorate/core/internal";
import type { Headroom, Needs } from "../result.ts";
import { ARCHIVE_END_BYTES, createArchive, type Entry, entryBytes } from "./archive.ts";
import { DIAGNOSTICS_BYTES, type EngineInput, type EngineResult, type EngineUsage, NO_USAGE } from "./engine.ts";

type Run = (input: EngineInput) => Promise<EngineResult>;

/**
 * Runs a program once per task in its manifest. A failed task doesn't affect the others, but a host-specific failure
 * ends them all, since other hosts may get further.
 *
 * @returns A ustar archive. Task 1's output is the file `1`, or `1.failed` with the cause and exit code as JSON.
 */
export async function runTasks(input: EngineInput, run: Run): Promise<EngineResult> {
  const { tasks = [], ...rest } = input.manifest;
  const limits = getTaskLimits(rest, tasks.length);
  const statedLimits = input.statedLimits && getTaskLimits({ limits: input.statedLimits }, tasks.length);
  const needs: Needs[] = [];
  const entries: Entry[] = [];
  const logs: string[] = [];
  let usage: EngineUsage = NO_USAGE;
  let wasRefusedMemory = false;
  for (const [index, { args, stdin = rest.stdin }] of tasks.entries()) {
    const own = { ...rest, args: [...rest.args, ...args], ...(stdin === undefined ? {} : { stdin }), limits };
    const result = await run({ ...input, manifest: own, statedLimits });
    usage = {
      fuel: usage.fuel + result.usage.fuel,
      memoryBytes: Math.max(usage.memoryBytes, result.usage.memoryBytes),
      outputBytes: 0,
    };
    if (result.kind === "report") return { ...result, usage };
    // The program is invalid for the other tasks too.
    if (result.kind === "failed" && result.cause === "ProgramInvalid") return { ...result, usage };
    if (result.needs !== undefined) needs.push(result.needs);
    if (result.kind === "ok") entries.push({ name: `${index + 1}`, content: result.output });
    else {
      const { cause, exitCode } = result;
      const content = new TextEncoder().encode(JSON.stringify({ cause, exitCode }));
      entries.push({ name: `${index + 1}.failed`, content });
    }
    wasRefusedMemory ||= result.kind === "ok" && result.wasRefusedMemory === true;
    if (result.diagnostics !== "") logs.push(`task ${index + 1}: ${result.diagnostics.trimEnd()}`);
  }
  const output = createArchive(entries);
  return {
    kind: "ok",
    output,
    ...(statedLimits && { needs: combineNeeds(needs, tasks.length) }),
    usage: { ...usage, outputBytes: output.length },
    diagnostics: logs.join("\n").slice(0, DIAGNOSTICS_BYTES),
    ...(wasRefusedMemory && { wasRefusedMemory }),
  };
}

/** The lowest limits whose shares are enough for every task: the inverse of {@link getTaskLimits}. */
function combineNeeds(needs: readonly Needs[], count: number): Needs {
  const most = (name: keyof Headroom): number => Math.max(0, ...needs.map((each) => each[name]));
  return {
    fuel: most("fuel") * count,
    memoryBytes: most("memoryBytes"),
    outputBytes: (most("outputBytes") + entryBytes("", 1)) * count + ARCHIVE_END_BYTES,
    dependsOnLimits: needs.some((each) => each.dependsOnLimits),
  };
}

/** Each task's share of the limits. Memory isn't divided, since it's released between tasks. */
function getTaskLimits({ limits }: Pick<Manifest, "limits">, count: number): Manifest["limits"] {
  // Each entry has a header and is padded to a whole block.
  const outputBytes = Math.floor((limits.outputBytes - ARCHIVE_END_BYTES) / count) - entryBytes("", 1);
  return { ...limits, fuel: Math.max(1, Math.floor(limits.fuel / count)), outputBytes: Math.max(0, outputBytes) };
}
