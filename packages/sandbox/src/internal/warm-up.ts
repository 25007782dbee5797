// V8 uses a function's optimized code only from its next call on, which never comes for `main` or an interpreter's loop.
// So a long program is stopped early and starts over. It's deterministic and can't read its fuel, so it can't tell.
import type { EngineInput, EngineResult } from "./engine.ts";

/** A program that is ready to run. */
export type CompiledProgram = {
  module: WebAssembly.Module;
  /** Its instrumented code, if that is small and simple enough to optimize all of it. */
  readonly smallCode?: Uint8Array<ArrayBuffer>;
  isWarm?: boolean;
};

/** The fuel of the first attempt. A large program's hot functions take longer to find and to optimize. */
export const WARM_UP_FUEL = { small: 500_000_000, large: 1_500_000_000 } as const;
/** With a lower fuel limit, as a multiple of that, starting over can't pay off. */
const MIN_FUEL_RATIO = 4;
/** The longest wait for the optimizer, which counts toward the job's time. */
const MAX_WAIT = { ms: 3_000, shareOfWallTime: 0.05 } as const;

/** An empty custom section. V8 would reuse the compiled code of an identical module. */
const PADDING = [0x00, 0x01, 0x00];

/**
 * Runs the start of a program, and optimizes the program if it doesn't end there.
 *
 * @returns The result, if it ends.
 */
export async function warmUp(
  program: Partial<CompiledProgram>,
  { manifest, optimizer }: EngineInput,
  run: (fuel: number) => Promise<EngineResult>,
): Promise<EngineResult | undefined> {
  const { smallCode, isWarm } = program;
  const fuel = smallCode === undefined ? WARM_UP_FUEL.large : WARM_UP_FUEL.small;
  if (optimizer === undefined || isWarm || manifest.limits.fuel < MIN_FUEL_RATIO * fuel) return undefined;

  const result = await run(fuel);
  if (result.kind !== "failed" || result.cause !== "FuelExhausted") return result;

  optimizer.collectGarbage();
  program.isWarm = true;
  if (smallCode === undefined) {
    await optimizer.waitForCompiler(Math.min(MAX_WAIT.ms, MAX_WAIT.shareOfWallTime * manifest.limits.wallTimeMs));
    return undefined;
  }

  // The longest loop may be in a function that hasn't run yet.
  optimizer.skipBaseline();
  const padded = new Uint8Array(smallCode.length + PADDING.length);
  padded.set(smallCode);
  padded.set(PADDING, smallCode.length);
  program.module = new WebAssembly.Module(padded);
  return undefined;
}
