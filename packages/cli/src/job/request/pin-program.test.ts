import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { findProgram, programs } from "@quorate/programs";
import { readProgramId } from "../map/map-folder.ts";
import { pinProgram } from "./pin-program.ts";

const home = mkdtempSync(join(tmpdir(), "quorate-pin-"));
after(() => rmSync(home, { recursive: true, force: true }));

async function pin(typed: string, earlier?: { readonly programId?: string | undefined }): Promise<string> {
  return (await pinProgram({ home, output: { step: () => {} } }, typed, earlier)).program;
}

test("a bare name means the newest version for a new run, and 1.0 for a run that a release started", async () => {
  for (const name of new Set(programs.map((program) => program.name))) {
    assert.equal(await pin(name), `${name}@${findProgram(name)?.version}`);
    assert.equal(await pin(name, {}), `${name}@1.0`);
  }
});

test("the stored version applies until another one is given", async () => {
  assert.equal(await pin("lottery", { programId: "lottery@2.0" }), "lottery@2.0");
  assert.equal(await pin("draw@1.0", { programId: "draw@9.0" }), "draw@1.0");
  assert.equal(await pin("draw", { programId: "stv@1.0" }), await pin("draw"));
});

test("a file path is left unchanged", async () => {
  const file = join(home, "draw");
  writeFileSync(file, "");
  assert.equal(await pin(file, {}), file);
});

test("a release's batch folder resumes with 1.0", async () => {
  const folder = mkdtempSync(join(home, "batch-"));
  assert.equal(readProgramId(folder), undefined);
  const market = `0x${"11".repeat(20)}`;
  const state = { type: "quorate-map", version: 1, work: "", chainId: 1, market, perJob: 1, jobs: {} };
  writeFileSync(join(folder, "map.json"), JSON.stringify(state));
  assert.equal(await pin("totals", readProgramId(folder)), "totals@1.0");
});
