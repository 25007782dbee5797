import { utf8 } from "@quorate/core";
import { argumentsOf, findProgram } from "@quorate/programs";
import { engines } from "@quorate/sandbox";
import { story, storyTable } from "../../parts/story.ts";
import { run } from "../../workers/run.ts";

/**
 * Draws the winners of the home page's example in this browser, with the engine that providers use.
 *
 * @returns Their names, in the order of the draw.
 * @throws Error when this browser can't run it.
 */
export async function runDraw(signal: AbortSignal): Promise<readonly string[]> {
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
        [story.file, utf8(storyTable)],
      ]),
    },
    signal,
  );
  if (ended.kind !== "ok") throw new Error("This browser couldn't run the example. Try it in another one.");
  const { winners } = JSON.parse(new TextDecoder().decode(ended.output)) as {
    readonly winners: readonly { readonly name: string }[];
  };
  return winners.map(({ name }) => name);
}
