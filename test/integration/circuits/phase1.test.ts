import assert from "node:assert/strict";
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { createProver, runSetupStep } from "@quorate/proofs/internal/node";
import { curves, powersOfTau } from "snarkjs";
import { endWorkers } from "../../../scripts/circuits/compile.ts";
import { writeSmallArtifacts } from "./small.ts";

test("a prover refuses keys whose phase 1 has one wrong point", async (t) => {
  const artifactsDir = mkdtempSync(join(tmpdir(), "quorate-phase1-"));
  t.after(() => endWorkers().finally(() => rmSync(artifactsDir, { recursive: true })));
  const locate = (name: string): string => join(artifactsDir, name);
  const [phase1, cacheDir] = [locate("phase1.ptau"), locate("cache")];
  await writeSmallArtifacts(artifactsDir);

  await powersOfTau.newAccumulator(await curves.getCurveFromName("bn128"), 2, locate("empty"));
  await powersOfTau.contribute(locate("empty"), locate("contributed"), "Fennel Farm", "secret");
  await powersOfTau.preparePhase2(locate("contributed"), phase1);
  await runSetupStep("verifyPhase1", { phase1 });

  writeFileSync(phase1, readFileSync(phase1).copyWithin(-64, -128));
  await assert.rejects(createProver({ artifactsDir, cacheDir }), {
    code: "ARTIFACTS_UNVERIFIED",
    message: /does not match with powers of tau/,
  });
  assert.equal(existsSync(cacheDir), false);
});
