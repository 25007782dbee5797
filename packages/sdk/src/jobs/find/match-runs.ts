// The one lookup of saved runs. Jobs, batches and the command line's output folders only differ in where theirs are.
import type { Package } from "@quorate/core";
import { toPreviousVersion } from "../../legacy/runs.ts";
import type { RunState } from "../engine/state.ts";

/** What a release loaded. With `isSuperseded`, today's package crashes on that one's interpreter. */
export type EarlierPackage = Package & { readonly isSuperseded?: boolean };

/** What a call's run may have been saved under. */
export type Identities = {
  /** Hash of what the caller passed. No change to a loader, a default or an engine affects it. */
  readonly callHash?: string | undefined;
  /** What the call loads today. Undefined if it's refused. */
  readonly package?: Package | undefined;
  /** What earlier releases loaded, which is all that identifies a run without a call hash. */
  readonly loadEarlier?: (() => Promise<readonly EarlierPackage[]>) | undefined;
};

type Saved = Pick<RunState, "key" | "callHash" | "interpreter">;

/** The runs that a call may continue. */
export type SavedRuns<Run> = {
  findByCall(callHash: string): Promise<readonly Run[]>;
  findByPackage(pkg: Package): Promise<readonly Run[]>;
  /** Whether some may have no call hash. */
  hasUnhashed(): Promise<boolean>;
};

export type Match<Run> = {
  readonly run: Run;
  /** The package that it was found by, if any. */
  readonly pkg?: EarlierPackage | undefined;
  /** Whether the call's program or data was read differently then. */
  readonly isChanged: boolean;
  /** Whether it has the previous version of the call's ready program. */
  readonly isPreviousVersion?: boolean;
};

/**
 * Yields the runs that a call means: those that this very call started, then those with its package, and then those
 * with an earlier release's. Earlier loaders only run once a saved run may need them.
 */
export async function* matchRuns<Run extends Saved>(
  { callHash, package: pkg, loadEarlier }: Identities,
  saved: SavedRuns<Run>,
): AsyncGenerator<Match<Run>, undefined> {
  const current = await matchPackages(pkg === undefined ? [] : [pkg], saved, false);
  const matchEarlier = async (): Promise<Match<Run>[]> => matchPackages((await loadEarlier?.()) ?? [], saved, true);

  const own = callHash === undefined ? [] : await saved.findByCall(callHash);
  for (const run of own) {
    const isRun = (match: Match<Run>): boolean => match.run.key === run.key;
    // This run is found already, so it can do without its package.
    yield current.find(isRun) ?? (await matchEarlier().catch(() => [])).find(isRun) ?? { run, isChanged: true };
  }

  yield* current.filter(({ run }) => !own.some(({ key }) => key === run.key));

  if (loadEarlier !== undefined && (await saved.hasUnhashed()))
    yield* (await matchEarlier()).filter(({ run }) => run.callHash === undefined);
}

/** The package that a batch has to keep for its remaining jobs, because today's needs another interpreter. */
export function getKeptPackage({ run, pkg }: Match<Saved>, current: Package): Package | undefined {
  if (pkg === undefined) return undefined;

  const { program } = pkg.manifest;
  const hasMoved = (run.interpreter ?? program) !== program;
  const needsOther = program !== current.manifest.program || pkg.isSuperseded;
  return needsOther && !hasMoved ? { manifest: pkg.manifest, files: pkg.files } : undefined;
}

async function matchPackages<Run>(
  packages: readonly Package[],
  saved: SavedRuns<Run>,
  isChanged: boolean,
): Promise<Match<Run>[]> {
  const matches: Match<Run>[] = [];
  for (const loaded of packages) {
    const previous = await toPreviousVersion(loaded);

    for (const pkg of previous === undefined ? [loaded] : [loaded, { ...loaded, ...previous }]) {
      const runs = await saved.findByPackage(pkg);
      matches.push(...runs.map((run) => ({ run, pkg, isChanged, isPreviousVersion: pkg !== loaded })));
    }
  }
  return matches;
}
