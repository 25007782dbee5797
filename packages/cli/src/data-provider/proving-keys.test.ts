import assert from "node:assert/strict";
import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { backupState, restoreState } from "@quorate/service/internal";
import { safeWriteFile } from "../state/atomic-write.ts";
import { findOutsideKeys, keepProvingKeys, locateProvingKeys } from "./proving-keys.ts";

test("a backup restores the proving keys into another folder", async (t) => {
  const folder = mkdtempSync(join(tmpdir(), "quorate-keys-"));
  t.after(() => rmSync(folder, { recursive: true }));
  const path = (name: string): string => join(folder, name);
  const names = ["scorecard.json", "scorecard.verifier.json", "scorecard.wasm", "scorecard.zkey", "transcript.json"];
  for (const name of [...names, "phase1.ptau"]) safeWriteFile(path(`ceremony/${name}`), name);

  const given = { artifactsDir: path("ceremony") };
  const stored = keepProvingKeys(path("home"), given);
  assert.deepEqual([findOutsideKeys(given), findOutsideKeys(stored)], [given.artifactsDir, undefined]);
  assert.deepEqual(locateProvingKeys(path("home"), given), given, "an earlier release's settings still work");

  await backupState(path("home"), path("backup"));
  for (const lost of ["home", "ceremony"]) rmSync(path(lost), { recursive: true });
  await restoreState(path("backup"), path("restored"));

  const located = locateProvingKeys(path("restored"), stored);
  assert.deepEqual(readdirSync(located?.artifactsDir as string).sort(), names);
  assert.deepEqual(keepProvingKeys(path("restored"), located), stored);
});
