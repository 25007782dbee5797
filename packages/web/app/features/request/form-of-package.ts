import type { Package } from "@quorate/core";
import { programOfHash, settingsOf } from "@quorate/programs/internal";
import { identifyProgram } from "@quorate/sdk/internal/certificates";
import { emptyDraft } from "./draft.ts";
import type { Draft } from "./draft-store.ts";
import { isSource } from "./files.ts";
import { unpackProgram } from "./unpack-program.ts";

const MIB = 1024 * 1024;

/**
 * Rebuilds a form from a package, for jobs whose form isn't stored in this browser.
 *
 * @returns Undefined where its program is missing. Of many inputs, none is in the form: it waits for new ones.
 */
export function restoreForm(pkg: Package, label: string = ""): Draft | undefined {
  const { manifest, files } = pkg;
  const unpacked = unpackProgram(pkg);
  if (unpacked === undefined) return undefined;

  const { program, data, args, stdin } = unpacked;
  const identified = identifyProgram(pkg);
  const ready = identified.kind === "ready" ? programOfHash(identified.sha256) : undefined;
  const later = ready?.options.filter(({ comesLater }) => comesLater !== undefined) ?? [];
  const isLater = (arg: string): boolean => later.some((option) => option.name in settingsOf([arg]));
  const { fuel, memoryBytes, outputBytes, wallTimeMs } = manifest.limits;
  const { tasks } = manifest;
  // Each task of a run for files names one that no other task names.
  const inputs = new Set(tasks?.map((task) => [task.stdin, ...task.args].find((arg) => files.has(arg ?? ""))));
  const each = tasks && (inputs.size === tasks.length && !inputs.has(undefined) ? "files" : "lines");
  return {
    draft: {
      ...emptyDraft,
      ...(ready === undefined
        ? { source: isSource(program.name) ? "editor" : "file" }
        : { source: "ready", example: `${ready.name}@${ready.version}`, columns: {} }),
      args: args.filter((arg) => !isLater(arg)).join("\n"),
      stdin,
      label,
      each,
      limits: {
        fuelMillions: String(Math.ceil(fuel / 1_000_000)),
        memoryMiB: String(Math.ceil(memoryBytes / MIB)),
        outputKiB: String(Math.ceil(outputBytes / 1024)),
        wallTimeS: String(Math.ceil(wallTimeMs / 1000)),
      },
    },
    files: { program, data: data.filter(({ name }) => each !== "files" || !inputs.has(name)) },
  };
}
