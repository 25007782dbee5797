import { createHash } from "node:crypto";
import { encodePackage, type Package } from "@quorate/core";
import { CHANGED_READING } from "@quorate/sdk/internal/node";
import type { Tasks } from "@quorate/sdk/tasks";
import { toLegacyHashInput, toLegacyPackage } from "../../legacy/legacy-package.ts";
import type { Inputs } from "../../package/track-inputs.ts";
import type { MapState } from "./map-folder.ts";

type Identity = Pick<MapState, "work" | "call">;

type Command = {
  readonly pkg: Package;
  readonly work: Tasks;
  readonly inputs: Inputs;
  /** Tells a retry from the batch before it. */
  readonly suffix: string;
};

/**
 * Identifies a command's batch. If the same command began the folder's batch, that keeps its hash.
 *
 * @returns With `released`, the package for its remaining jobs, if a release began it on another interpreter.
 */
export async function identifyWork(
  { pkg, work, inputs, suffix }: Command,
  saved: Identity | undefined,
  warn: (message: string) => void,
): Promise<Identity & { readonly released?: Package }> {
  const call = inputs.inputsHash && hashWithTasks(inputs.inputsHash, work) + suffix;
  const own = hashWork(pkg, work) + suffix;
  if (saved === undefined || saved.work === own) return { work: own, call };

  const isSameCall = call !== undefined && call === saved.call;
  const candidates = saved.call === undefined || isSameCall ? await inputs.loadReleased?.() : undefined;
  const released = candidates?.find((each) => hashWork(each.pkg, work) + suffix === saved.work)?.pkg;
  if (!isSameCall && released === undefined) return { work: own, call };

  warn(CHANGED_READING);
  const hasOtherInterpreter = released !== undefined && released.manifest.program !== pkg.manifest.program;
  return { work: saved.work, call, ...(hasOtherInterpreter && { released }) };
}

/** Hashes the program, data and tasks, to recognize the same run later. */
function hashWork(pkg: Package, work: Tasks): string {
  return hashWithTasks(encodePackage(toLegacyHashInput(toLegacyPackage(pkg))), work);
}

function hashWithTasks(program: string | Uint8Array, { tasks }: Tasks): string {
  const hash = createHash("sha256").update(program);
  for (const { args, files = {} } of tasks) {
    hash.update(JSON.stringify(args));
    for (const [name, content] of Object.entries(files)) {
      hash.update(name).update(createHash("sha256").update(content).digest());
    }
  }
  return hash.digest("hex");
}
