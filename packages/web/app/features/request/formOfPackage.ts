import { type Package, programFileOf, programHashOf } from "@quorate/core";
import { programOfHash, settingsOf } from "@quorate/programs";
import { emptyDraft, isSource } from "./draft.ts";
import type { Draft } from "./useDraft.ts";

const MIB = 1024 * 1024;

/**
 * The form that a package could be made of: for jobs whose own form this browser doesn't have, such as those of earlier versions.
 *
 * @param pkg - Program and data of a job.
 * @param label - Of the job.
 * @returns Undefined where it holds many inputs, which no form has.
 */
export function formOfPackage(pkg: Package, label: string = ""): Draft | undefined {
  const { manifest, files } = pkg;
  if (manifest.tasks !== undefined) return undefined;
  const name = programFileOf(pkg);
  const bytes = files.get(name);
  if (bytes === undefined) return undefined;
  const ready = programOfHash(programHashOf(pkg));
  // What an interpreter is told stands before the script.
  const args = name === manifest.program ? manifest.args : manifest.args.slice(manifest.args.indexOf(name) + 1);
  const later = ready?.options.filter(({ comesLater }) => comesLater !== undefined) ?? [];
  const isLater = (arg: string): boolean => later.some((option) => option.name in settingsOf([arg]));
  const { fuel, memoryBytes, outputBytes, wallTimeMs } = manifest.limits;
  return {
    draft: {
      ...emptyDraft,
      ...(ready === undefined
        ? { source: isSource(name) ? "editor" : "file" }
        : { source: "ready", example: `${ready.name}@${ready.version}`, columns: {} }),
      args: args.filter((arg) => !isLater(arg)).join("\n"),
      stdin: manifest.stdin ?? "",
      label,
      limits: {
        fuelMillions: String(Math.ceil(fuel / 1_000_000)),
        memoryMiB: String(Math.ceil(memoryBytes / MIB)),
        outputKiB: String(Math.ceil(outputBytes / 1024)),
        wallTimeS: String(Math.ceil(wallTimeMs / 1000)),
      },
    },
    files: {
      program: { name, bytes },
      data: [...files].flatMap(([file, content]) =>
        file === name || Object.hasOwn(manifest.shared ?? {}, file) ? [] : [{ name: file, bytes: content }],
      ),
    },
  };
}
