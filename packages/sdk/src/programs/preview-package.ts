import type { Package } from "@quorate/core";
import type { RunOptions, RunResult } from "@quorate/sandbox";

/** The higher limits that a preview lets a program use. */
export type Headroom = NonNullable<RunOptions["headroom"]>;

/** How a preview's run may differ from a provider's. */
export type PreviewOptions = Pick<RunOptions, "headroom" | "timeShift">;

/**
 * A function like the sandbox's `runPackage`. It should pass its options on: with them, a preview finds its limits in
 * fewer runs, and sees whether a result depends on the clock.
 */
export type PackageRunner = (pkg: Package, options?: RunOptions) => Promise<RunResult>;

/**
 * Runs a package locally with the providers' engine. A program that fails here would fail at every provider, and you
 * would still pay.
 *
 * The engine is loaded on first use, so apps that never preview don't load it.
 *
 * @param options `run` replaces the runner, for example with one that uses a separate process.
 * @returns What an honest provider would vote. A report means that this process can't tell, because providers have more
 *   stack and memory.
 */
export async function previewPackage(
  pkg: Package,
  options: {
    readonly signal?: AbortSignal | undefined;
    readonly run?: PackageRunner | undefined;
  } & PreviewOptions = {},
): Promise<RunResult> {
  const run: PackageRunner = options.run ?? (await import("@quorate/sandbox")).runPackage;
  const { signal, headroom, timeShift } = options;
  return run(pkg, { ...(signal && { signal }), ...(headroom && { headroom }), ...(timeShift && { timeShift }) });
}
