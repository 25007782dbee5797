import type { Package, Task } from "@quorate/core/internal";
import { encodeFiles } from "../../common/encode-files.ts";
import type { MakePackageParameters } from "../make-package.ts";

/** A task of a batch, with files that only it needs. */
export type MapTask = Task & { readonly files?: Readonly<Record<string, Uint8Array | string>> };

/** Builds a package that runs a program once for each task, in order. */
export function packageTasks(
  { manifest, files }: Pick<MakePackageParameters, "manifest" | "files">,
  tasks: readonly MapTask[],
): Package {
  return {
    manifest: { ...manifest, tasks: tasks.map(({ files: _, ...task }) => task) },
    files: new Map([...encodeFiles(files), ...tasks.flatMap((task) => [...encodeFiles(task.files ?? {})])]),
  };
}
