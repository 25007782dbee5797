// Adds what a loaded program carries to the parameters of a low-level call.
import type { Package } from "@quorate/core";
import { toPackage } from "../common/encode-files.ts";
import { pickOptions } from "../common/pick-options.ts";
import type { BatchParameters } from "./batch/types.ts";
import type { JobClient } from "./client.ts";
import { hashBatchCall, hashJobCall } from "./find/call-hash.ts";
import { withLimits } from "./fit-limits.ts";
import { BATCH_PARAMETERS, RUN_PARAMETERS } from "./option-names.ts";
import type { BatchDraft, PackagedDraft } from "./prepare/types.ts";
import type { RunParameters } from "./types.ts";

/** What identifies a loaded program, apart from its package. */
export type ProgramIdentities = {
  /** Hash of its source, and of the answers that it was loaded with. Undefined if the source changed meanwhile. */
  readonly inputsHash: string | undefined;
  /** The same, with the loader's options. */
  readonly loadHash: string | undefined;
  /** A draw with each other list that its table may have been locked as. */
  readonly loadOtherLists: (() => Promise<readonly Package[]>) | undefined;
  /** The paths that it was read from, with those of the code that it imports. Not each of them is a file. */
  readonly paths: readonly string[];
  readonly isUnmodified: (pkg: Package) => boolean;
};

/** By a program's manifest and files, which its shallow copies share. The program itself stays plain data. */
const carried = new WeakMap<object, ProgramIdentities>();

/** The notes of a run that no connection started. */
export const NOTES_NOT_SAVED: string = JSON.stringify({
  warnings: [
    "The warnings of this run and the reading of its tables weren't saved. If an earlier release paid for it, its " +
      "result may be one of the corrected results on the upgrade page. To find out, repeat the call that started it.",
  ],
  tables: [],
});

export function carryIdentities({ manifest, files }: Package, identities: ProgramIdentities): void {
  carried.set(manifest, identities).set(files, identities);
}

/** Undefined unless `loadProgram` returned this package, and only its automatic limits have changed since. */
export function getIdentities(
  pkg: RunParameters["package"],
  autoLimits: RunParameters["autoLimits"] = {},
): ProgramIdentities | undefined {
  const identities = carried.get(pkg.files) ?? carried.get(pkg.manifest);
  const isLoaded = pkg.shared === undefined && identities?.isUnmodified(withLimits(toPackage(pkg), autoLimits));
  return isLoaded ? identities : undefined;
}

/** What `loadProgram` read on this computer for a package. */
export function getInputPaths({ files }: Package): readonly string[] {
  return carried.get(files)?.paths ?? [];
}

export function toDraft(client: JobClient, parameters: RunParameters): PackagedDraft {
  const { package: pkg, ...job } = pickOptions(parameters, RUN_PARAMETERS);
  const { loadHash } = getIdentities(pkg, job.autoLimits) ?? {};

  return {
    ...job,
    package: { ...pkg, ...toPackage(pkg) },
    callHash: hashJobCall(client, loadHash, job),
    getNotes: () => loadHash && NOTES_NOT_SAVED,
  };
}

export function toDraftBatch(client: JobClient, parameters: BatchParameters): BatchDraft {
  const { package: pkg, tasks, fingerprint } = parameters;
  // A caller's own fingerprint takes the place of every other identity.
  const identities = fingerprint === undefined ? getIdentities(pkg) : undefined;

  return {
    ...pickOptions(parameters, BATCH_PARAMETERS),
    callHash: hashBatchCall(client, identities?.loadHash, tasks),
  };
}
