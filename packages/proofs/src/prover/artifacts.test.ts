import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { CIRCUITS, parseVerificationKey, verificationKeyOf } from "@quorate/receipt-check/internal/questions";
import { circuitArtifacts, withVerificationKeys } from "./artifacts.ts";

test("this package's proving keys come with its own verification keys", async () => {
  const artifacts = withVerificationKeys(await circuitArtifacts());
  for (const circuit of CIRCUITS)
    assert.deepEqual(parseVerificationKey(artifacts[circuit].verificationKey).delta, verificationKeyOf(circuit).delta);
});

test("refuses a folder whose keys are missing, aren't the pinned ones, or have a malformed verification key", async (t) => {
  const folder = mkdtempSync(join(tmpdir(), "quorate-artifacts-"));
  t.after(() => rmSync(folder, { recursive: true }));
  const write = (extension: string) => {
    for (const circuit of CIRCUITS) writeFileSync(join(folder, `${circuit}.${extension}`), "{");
  };

  write("zkey");
  await assert.rejects(circuitArtifacts(folder), { code: "ARTIFACTS_MISSING" });
  write("wasm");
  await assert.rejects(circuitArtifacts(folder), { code: "ARTIFACTS_STALE" });
  write("json");
  await assert.rejects(circuitArtifacts(folder), { code: "VERIFICATION_KEY_INVALID" });
});
