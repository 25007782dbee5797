import { createHash } from "node:crypto";
import { encodePackage, type Package } from "@quorate/core";
import { type getIdentities, isUnhashed, matchRuns } from "@quorate/sdk/internal/node";
import type { Tasks } from "@quorate/sdk/internal/tasks";
import { toHashedPackage } from "./hashed-package.ts";
import type { MapState } from "./map-folder.ts";

type Identity = Pick<MapState, "work" | "call">;

type Command = {
  readonly pkg: Package;
  readonly work: Tasks;
  readonly inputs: Partial<NonNullable<ReturnType<typeof getIdentities>>>;
  /** Tells a retry from the batch before it. */
  readonly suffix: string;
  /** The hash of a call that the user has declared to be the one that began the folder's batch. */
  readonly claimedCall?: string | undefined;
};

/** Identifies a command's batch. If the same command began the folder's batch, that keeps its hash. */
export async function identifyWork(
  { pkg, work, inputs, suffix, claimedCall }: Command,
  saved: (Identity & Pick<MapState, "loader">) | undefined,
): Promise<Identity & { readonly isChanged?: boolean }> {
  const call = inputs.inputsHash && hashWithTasks(inputs.inputsHash, work) + suffix;
  const identify = (each: Package): string => hashWork(each, work) + suffix;
  if (saved === undefined) return { work: identify(pkg), call };

  const batch = { key: saved.work };
  const calls = isUnhashed({ ...saved, callHash: saved.call }) ? [saved.call, claimedCall] : [saved.call];
  const { value: match } = await matchRuns(
    { callHash: call, package: pkg },
    {
      findByCall: async (hash) => (calls.includes(hash) ? [batch] : []),
      findByPackage: async (each) => (identify(each) === saved.work ? [batch] : []),
    },
  ).next();
  // A folder pins its ready program's version, so another one is the user's choice.
  if (match === undefined || match.isPreviousVersion) return { work: identify(pkg), call };

  return { work: saved.work, call, isChanged: match.isChanged };
}

/** Hashes the program, data and tasks, to recognize the same run later. */
function hashWork(pkg: Package, work: Tasks): string {
  return hashWithTasks(encodePackage(toHashedPackage(pkg)), work);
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
