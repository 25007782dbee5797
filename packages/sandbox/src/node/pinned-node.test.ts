import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { it } from "node:test";
import { findVerifiedNode, getNodePin, isOwnBinaryCurrent } from "./pinned-node.ts";

it("looks for the Node that the agent installs, on each platform", (t) => {
  const { platform, arch } = process;
  const pretend = (os: string, cpu: string) =>
    Object.defineProperties(process, { platform: { value: os }, arch: { value: cpu } });
  t.after(() => pretend(platform, arch));
  const wanted: Record<string, string> = {};
  for (const os of ["darwin", "linux"]) {
    for (const cpu of ["arm64", "x64"]) {
      pretend(os, cpu);
      const { name, version } = getNodePin();
      wanted[name] = version;
    }
  }
  const agent = JSON.parse(readFileSync(new URL("../../../agent/package.json", import.meta.url), "utf8"));
  assert.deepEqual(agent.optionalDependencies, wanted);
});

it("uses the Node that the launcher verified, until its binary is replaced", (t) => {
  const { execPath } = process;
  const folder = realpathSync(mkdtempSync(join(tmpdir(), "quorate-node-")));
  t.after(() => {
    process.execPath = execPath;
    delete process.env.QUORATE_VERIFIED_NODE;
    rmSync(folder, { recursive: true });
  });
  process.execPath = join(folder, "node");
  writeFileSync(process.execPath, "verified");

  process.env.QUORATE_VERIFIED_NODE = "24.0.0";
  assert.equal(findVerifiedNode(), undefined);

  process.env.QUORATE_VERIFIED_NODE = process.versions.node;
  assert.equal(findVerifiedNode(), process.execPath);

  writeFileSync(process.execPath, "a later release");
  assert.throws(findVerifiedNode, { code: "ISOLATION_UNAVAILABLE", message: /Restart quorate/ });
});

it("notices when the running Node's binary is replaced by another version", (t) => {
  const { execPath } = process;
  const folder = mkdtempSync(join(tmpdir(), "quorate-node-"));
  t.after(() => {
    process.execPath = execPath;
    rmSync(folder, { recursive: true });
  });
  assert.equal(isOwnBinaryCurrent(), true);

  process.execPath = join(folder, "node");
  writeFileSync(process.execPath, `#!/bin/sh\necho ${process.version}\n`, { mode: 0o755 });
  assert.equal(isOwnBinaryCurrent(), true, "reinstalled");

  writeFileSync(process.execPath, "#!/bin/sh\necho v1.0.0\n");
  assert.equal(isOwnBinaryCurrent(), false);
});
