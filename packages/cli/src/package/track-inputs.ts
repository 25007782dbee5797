import { createHash } from "node:crypto";
import { getAutoLimits } from "@quorate/sdk/internal";
import { type FrontEnd, hashSource, loadReleasedPackages } from "@quorate/sdk/internal/node";
import { type LoadedProgram, type LoadOptions, loadProgram, type ProgramSource } from "@quorate/sdk/node";

/** How a repeated command finds its paid run, although a release may load it as another package. */
export type Inputs = Pick<FrontEnd, "inputsHash" | "loadReleased">;

/** Like `loadProgram`, and reports what the user gave it. That includes the answers to its prompts. */
export async function loadAndTrack(
  source: ProgramSource,
  options: LoadOptions,
  onInputs: (inputs: Inputs) => void,
): Promise<LoadedProgram> {
  const { ask, confirmMapping, origins = [] } = options;
  const answers: unknown[] = [];
  const track = <Answer>(answer: Answer): Answer => {
    answers.push(answer);
    return answer;
  };

  const sourceHash = await hashSource(source, options);
  const pkg = await loadProgram(source, {
    ...options,
    ask: ask && (async (file, doubt) => track(await ask(file, doubt))),
    confirmMapping: confirmMapping && (async (file, review) => track(await confirmMapping(file, review))),
  });

  // The user may have edited a file while a prompt was open.
  const isUnchanged = sourceHash !== undefined && sourceHash === (await hashSource(source, options));
  const given = JSON.stringify([sourceHash, answers, origins.map(({ origin }) => origin)]);

  onInputs({
    inputsHash: isUnchanged ? createHash("sha256").update(given).digest("hex") : undefined,
    async loadReleased() {
      const packages = await loadReleasedPackages(source, options);
      return packages.map((each) => ({ pkg: each, autoLimits: getAutoLimits(source.limits, each.manifest.limits) }));
    },
  });
  return pkg;
}
