import { spawnSync } from "node:child_process";
import { realpathSync, statSync } from "node:fs";
import { FatalError } from "@quorate/core";
import { NODE_PINS } from "../generated/node-pins.ts";

/** An npm package with Node's binary for one platform. */
export type NodePin = { readonly name: string; readonly version: string; readonly integrity: string };

/**
 * The Node that runs programs on this platform. `@quorate/agent` installs it, so that requesters don't have to download
 * it. A platform without a pin needs the version of Linux on x64.
 */
export function getNodePin(): Pick<NodePin, "name" | "version"> {
  const platform = `${process.platform}-${process.arch}`;
  return NODE_PINS[platform] ?? { name: `node-${platform}`, version: (NODE_PINS["linux-x64"] as NodePin).version };
}

/** The verified binary's size and modification time when it was first used. */
let verifiedStamp: string | undefined;

/**
 * Returns the running Node's binary, if the command line's launcher saw it reproduce the recorded results.
 *
 * @throws FatalError `ISOLATION_UNAVAILABLE` if it has been replaced since, as a system update does.
 */
export function findVerifiedNode(): string | undefined {
  // biome-ignore lint/plugin: every process that a command starts must inherit the launcher's verdict.
  if (process.env.QUORATE_VERIFIED_NODE !== process.versions.node) return undefined;

  const stamp = readStamp();
  verifiedStamp ??= stamp;
  if (stamp !== undefined && stamp === verifiedStamp) return realpathSync(process.execPath);

  throw new FatalError(
    "ISOLATION_UNAVAILABLE",
    `${process.execPath} has changed since it reproduced the recorded results. Restart quorate to check it again.`,
  );
}

/** The running Node's binary when it was last known to have the running version. */
let ownStamp: string | undefined;

/** Whether the running Node's binary still has its version. A system update can replace it under a running agent. */
export function isOwnBinaryCurrent(): boolean {
  const stamp = readStamp();
  ownStamp ??= stamp;
  if (stamp === ownStamp) return true;

  const isSameVersion =
    spawnSync(process.execPath, ["--version"], { encoding: "utf8" }).stdout?.trim() === process.version;
  if (isSameVersion) ownStamp = stamp;
  return isSameVersion;
}

function readStamp(): string | undefined {
  const stats = statSync(process.execPath, { throwIfNoEntry: false });
  return stats && `${stats.size} ${stats.mtimeMs}`;
}
