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

/** Identifies a command's batch. If the same command began the folder's batch, that keeps its hash. */
export async function identifyWork(
  { pkg, work, inputs, suffix }: Command,
  saved: Identity | undefined,
  warn: (message: string) => void,
): Promise<Identity> {
  const call = inputs.inputsHash && hashWithTasks(inputs.inputsHash, work) + suffix;
  const own = hashWork(pkg, work) + suffix;
  if (saved === undefined || saved.work === own) return { work: own, call };

  const released = saved.call === undefined ? await inputs.loadReleased?.() : undefined;
  const isFromRelease = released?.some((each) => hashWork(each.pkg, work) + suffix === saved.work) === true;
  const isSameCall = call !== undefined && call === saved.call;
  if (!isSameCall && !isFromRelease) return { work: own, call };

  warn(CHANGED_READING);
  return { work: saved.work, call };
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
