import { FatalError, utf8 } from "@quorate/core/internal";
import { argumentsOf, findProgram } from "@quorate/programs";
import { engines } from "@quorate/sandbox/internal";
import { story } from "../../parts/story.ts";
import { run } from "../../workers/run.ts";
import { findLeader, type Total } from "./totals.ts";

/** Runs the home page's example, and returns the largest total. */
export async function findWinner(signal: AbortSignal): Promise<Total | undefined> {
  return findLeader(await runExample(signal));
}

/**
 * Runs the home page's example in this browser, with the engine that providers use.
 *
 * @returns Its output.
 * @throws FatalError `WORKER_FAILED` if this browser can't run it.
 */
export async function runExample(signal: AbortSignal): Promise<Uint8Array> {
  const program = findProgram(story.program);
  const engine = engines.find(({ name }) => name === "quickjs");
  if (program === undefined || engine === undefined) throw new TypeError("the example has no program");
  const file = `${program.name}.js`;
  const ended = await run(
    {
      manifest: {
        version: 1,
        engine,
        program: file,
        args: [...argumentsOf(story.settings)],
        env: {},
        limits: { fuel: 1_000_000_000, memoryBytes: 67_108_864, outputBytes: 262_144, wallTimeMs: 20_000 },
      },
      files: new Map([
        [file, utf8(await program.source())],
        [story.file, utf8(story.table)],
      ]),
    },
    signal,
  );
  if (ended.kind !== "ok")
    throw new FatalError("WORKER_FAILED", "This browser couldn't run the example. Try it in another one.");

  return ended.output;
}
