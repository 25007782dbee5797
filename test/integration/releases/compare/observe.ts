// Gives a call to the code of a release, or of this checkout.
import { encodePackage, FailureCause, type Package, withDataNote } from "@quorate/core/internal";
import type { RunResult } from "@quorate/sandbox";
import type { LoadedProgram, ProgramSource } from "@quorate/sdk/node";
import { isTestFile } from "../../../../scripts/lib/files.ts";
import { type Call, EXAMPLE, isScript, shortHash } from "./call.ts";
import { loadCode, memoize, orRefusal, type Version } from "./version.ts";

/** What a version makes of a call. */
export type Outcome = {
  /** `ok` and the output or its hash, `failed` and the cause, or `refused` and the error code. */
  readonly result: string;
  readonly rules?: string | undefined;
  /** The hash of what providers run. */
  readonly package?: string | undefined;
};

/** The result of a call with an option that is newer than the release. */
export const UNSUPPORTED = "unsupported";

/** Some tests' scripts never end. With the default fuel, each would run for a minute. */
const MAX_FUEL = 10_000_000_000;

/** A shorter output is kept as it is, so that a difference can be read. */
const MAX_PLAIN_OUTPUT = 10;

const hashPackage = (pkg: Package): string => shortHash(encodePackage(withDataNote(pkg, undefined)));

const run = memoize(
  async (version: Version, { manifest, files }: Package): Promise<RunResult> => {
    const { runPackage } = await loadCode(version);
    const limits = { ...manifest.limits, fuel: Math.min(manifest.limits.fuel, MAX_FUEL) };
    return await runPackage({ manifest: { ...manifest, limits }, files });
  },
  (version, pkg) => version + hashPackage(pkg),
);

/** Loads a call as `runJob` does, but previews it in this process. */
export async function load(version: Version, source: ProgramSource): Promise<LoadedProgram> {
  const { loadProgram } = await loadCode(version);
  return await loadProgram(source, { rehearse: true, preview: (pkg) => run(version, pkg) });
}

/** @param earlier - The outcome with the release before this version. */
export async function observe(version: Version, call: Call, earlier: Outcome | undefined): Promise<Outcome> {
  const { mapping, where } = call.source.table ?? {};
  if (version === "0.3.0" && (mapping ?? where) !== undefined) return { result: UNSUPPORTED };

  const code = await loadCode(version);
  const outcome = await orRefusal(code, async () => {
    const pkg = await downgrade(version, await load(version, call.source));
    const hash = hashPackage(pkg);
    const rules = await orRefusal(code, () => shortHash(code.hashRules(pkg).hash));

    const isKnown = earlier?.package === hash && !testsEngine(call, earlier);
    return { result: isKnown ? earlier.result : describeResult(await run(version, pkg)), rules, package: hash };
  });
  return typeof outcome === "string" ? { result: outcome } : outcome;
}

/** A job's preview can move a script back to the Python that earlier releases ran it on. */
async function downgrade(version: Version, pkg: Package): Promise<Package> {
  const fallback = (await loadCode(version)).findFallback?.(pkg);
  if (!fallback?.isDowngrade) return pkg;

  const runTrial = async (trial: Package) => ({ pkg: trial, result: await run(version, trial) });
  return (await fallback.preview(pkg, { run: runTrial, isBatch: false })).pkg;
}

/**
 * With an unchanged package, only the engine can change a result, and the working scripts of the docs and examples show
 * that. A test checks its own script's output, and a ready program's example stands for its other tables.
 */
function testsEngine(call: Call, { result }: Outcome): boolean {
  const { origin } = call;
  const isExample = isScript(call) ? !isTestFile(origin) && !origin.startsWith("variation") : origin === EXAMPLE;
  return isExample && result.startsWith("ok");
}

function describeResult(result: RunResult): string {
  if (result.kind === "report") return "unfinished";
  if (result.kind === "failed")
    return result.cause === FailureCause.FuelExhausted ? "unfinished" : `failed ${result.cause}`;

  const { output } = result;
  return `ok ${output.length < MAX_PLAIN_OUTPUT ? Buffer.from(output).toString("latin1") : shortHash(output)}`;
}
