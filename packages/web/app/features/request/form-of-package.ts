import { type Package, programFileOf } from "@quorate/core/internal";
import { programOfHash, settingsOf } from "@quorate/programs/internal";
import { identifyProgram } from "@quorate/sdk/internal/certificates";
import { emptyDraft } from "./draft.ts";
import type { Draft } from "./draft-store.ts";
import { isSource } from "./files.ts";

const MIB = 1024 * 1024;

/**
 * Rebuilds a form from a package, for jobs whose form isn't stored in this browser.
 *
 * @returns Undefined where its program is missing. Of many inputs, none is in the form: it waits for new ones.
 */
export function restoreForm(pkg: Package, label: string = ""): Draft | undefined {
  const { manifest, files } = pkg;
  const name = programFileOf(pkg);
  const bytes = files.get(name);
  if (bytes === undefined) return undefined;
  const identified = identifyProgram(pkg);
  const ready = identified.kind === "ready" ? programOfHash(identified.sha256) : undefined;
  // The interpreter's own arguments come before the script.
  const args = name === manifest.program ? manifest.args : manifest.args.slice(manifest.args.indexOf(name) + 1);
  const later = ready?.options.filter(({ comesLater }) => comesLater !== undefined) ?? [];
  const isLater = (arg: string): boolean => later.some((option) => option.name in settingsOf([arg]));
  const { fuel, memoryBytes, outputBytes, wallTimeMs } = manifest.limits;
  const { tasks } = manifest;
  // Each task of a run for files names one that no other task names.
  const inputs = new Set(tasks?.map((task) => [task.stdin, ...task.args].find((arg) => files.has(arg ?? ""))));
  const each = tasks && (inputs.size === tasks.length && !inputs.has(undefined) ? "files" : "lines");
  const isLeftOut = (file: string): boolean =>
    file === name || Object.hasOwn(manifest.shared ?? {}, file) || (each === "files" && inputs.has(file));
  return {
    draft: {
      ...emptyDraft,
      ...(ready === undefined
        ? { source: isSource(name) ? "editor" : "file" }
        : { source: "ready", example: `${ready.name}@${ready.version}`, columns: {} }),
      args: args.filter((arg) => !isLater(arg)).join("\n"),
      stdin: manifest.stdin ?? "",
      label,
      each,
      limits: {
        fuelMillions: String(Math.ceil(fuel / 1_000_000)),
        memoryMiB: String(Math.ceil(memoryBytes / MIB)),
        outputKiB: String(Math.ceil(outputBytes / 1024)),
        wallTimeS: String(Math.ceil(wallTimeMs / 1000)),
      },
    },
    files: {
      program: { name, bytes },
      data: [...files].flatMap(([file, content]) => (isLeftOut(file) ? [] : [{ name: file, bytes: content }])),
    },
  };
}
