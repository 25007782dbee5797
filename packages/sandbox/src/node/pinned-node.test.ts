import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { it } from "node:test";
import { getNodePackageName, PINNED_NODE_VERSION } from "./pinned-node.ts";

it("looks for the Node that the agent installs, on each platform", (t) => {
  const { platform, arch } = process;
  const pretend = (os: string, cpu: string) =>
    Object.defineProperties(process, { platform: { value: os }, arch: { value: cpu } });
  t.after(() => pretend(platform, arch));
  const wanted: Record<string, string> = {};
  for (const os of ["darwin", "linux"]) {
    for (const cpu of ["arm64", "x64"]) {
      pretend(os, cpu);
      wanted[getNodePackageName()] = PINNED_NODE_VERSION;
    }
  }
  const agent = JSON.parse(readFileSync(new URL("../../../agent/package.json", import.meta.url), "utf8"));
  assert.deepEqual(agent.optionalDependencies, wanted);
});
