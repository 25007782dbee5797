// The one lookup of saved runs. Jobs, batches and the command line's output folders only differ in where theirs are.
import type { Package } from "@quorate/core";
import { listPreviousVersions } from "../../programs/previous-version.ts";
import type { RunState } from "../engine/state.ts";

/** What a call's run may have been saved under. */
export type Identities = {
  /** Hash of what the caller passed. No change to a loader, a default or an engine affects it. */
  readonly callHash?: string | undefined;
  /** What the call loads. Undefined if it's refused. */
  readonly package?: Package | undefined;
};

/** The runs that a call may continue. */
export type SavedRuns<Run> = {
  findByCall(callHash: string): Promise<readonly Run[]>;
  findByPackage(pkg: Package): Promise<readonly Run[]>;
};

export type Match<Run> = {
  readonly run: Run;
  /** The package that it was found by, if any. */
  readonly pkg?: Package | undefined;
  /** Whether the call's program or data was read differently then. */
  readonly isChanged: boolean;
  /** Whether it has a previous version of the call's ready program. */
  readonly isPreviousVersion?: boolean;
};

/** Yields the runs that a call means: those that this very call started, and then those with its package. */
export async function* matchRuns<Run extends Pick<RunState, "key">>(
  { callHash, package: pkg }: Identities,
  saved: SavedRuns<Run>,
): AsyncGenerator<Match<Run>, undefined> {
  const current = pkg === undefined ? [] : await matchPackage(pkg, saved);
  const own = callHash === undefined ? [] : await saved.findByCall(callHash);

  for (const run of own) yield current.find((match) => match.run.key === run.key) ?? { run, isChanged: true };
  yield* current.filter(({ run }) => !own.some(({ key }) => key === run.key));
}

async function matchPackage<Run>(loaded: Package, saved: SavedRuns<Run>): Promise<Match<Run>[]> {
  const previous = await listPreviousVersions(loaded);

  const matches: Match<Run>[] = [];
  for (const pkg of [loaded, ...previous.map((earlier) => ({ ...loaded, ...earlier }))]) {
    const runs = await saved.findByPackage(pkg);
    matches.push(...runs.map((run) => ({ run, pkg, isChanged: false, isPreviousVersion: pkg !== loaded })));
  }
  return matches;
}
