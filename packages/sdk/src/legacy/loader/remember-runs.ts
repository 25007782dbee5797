import { equalBytes, type Package } from "@quorate/core/internal";
import type { RunResult } from "@quorate/sandbox";

export type Run = (pkg: Package) => Promise<RunResult>;

export type RememberedRuns = {
  readonly run: Run;
  /** An earlier run's result, unless this machine couldn't finish it. */
  readonly recall: (pkg: Package) => RunResult | undefined;
};

/** Runs each package once. Its wall time doesn't count, because a program can't see that. */
export function rememberRuns(run: Run): RememberedRuns {
  const runs: { readonly key: string; readonly files: Package["files"]; readonly result: RunResult }[] = [];
  const find = (pkg: Package): RunResult | undefined =>
    runs.find(({ key, files }) => key === toKey(pkg) && hasSameFiles(files, pkg.files))?.result;

  return {
    async run(pkg) {
      const known = find(pkg);
      if (known !== undefined) return known;

      const result = await run(pkg);
      runs.push({ key: toKey(pkg), files: new Map(pkg.files), result });
      return result;
    },
    recall(pkg) {
      const result = find(pkg);
      return result?.kind === "report" ? undefined : result;
    },
  };
}

function toKey({ manifest }: Package): string {
  return JSON.stringify({ ...manifest, limits: { ...manifest.limits, wallTimeMs: 0 } });
}

function hasSameFiles(one: Package["files"], other: Package["files"]): boolean {
  const isInOther = ([name, bytes]: readonly [string, Uint8Array]): boolean => {
    const found = other.get(name);
    return found === bytes || (found !== undefined && equalBytes(found, bytes));
  };
  return one.size === other.size && [...one].every(isInOther);
}
