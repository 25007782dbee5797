// Looks packages up in the user's registry, through npm.
import { spawnSync } from "node:child_process";

/** Reads one field with `npm view`. Returns undefined if the registry lacks the package or the version. */
function view(spec: string, field: string): unknown {
  const { status, stdout, stderr, error } = spawnSync("npm", ["view", spec, field, "--json"], { encoding: "utf8" });
  if (error !== undefined) throw error;

  const answer = stdout.trim() === "" ? undefined : JSON.parse(stdout);
  if (status === 0) return answer;
  if (answer?.error?.code === "E404") return undefined;
  throw new Error(`npm view ${spec} failed:\n${stderr}`);
}

/** What scripts ask the registry. Tests substitute their own. */
export type Registry = {
  listVersions(name: string): readonly string[];
  findIntegrity(name: string, version: string): string | undefined;
};

export const npmRegistry: Registry = {
  listVersions: (name) => [view(name, "versions") ?? []].flat(2) as string[],
  findIntegrity: (name, version) => [view(`${name}@${version}`, "dist.integrity")].flat()[0] as string | undefined,
};
