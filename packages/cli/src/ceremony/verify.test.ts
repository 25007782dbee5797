import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import type { Output } from "../output/output.ts";
import { safeWriteFile } from "../state/atomic-write.ts";
import { hasPassed, recordPass } from "./passed-checks.ts";
import { verifyCeremony } from "./verify.ts";

function makeUpCeremony(t: TestContext) {
  const home = mkdtempSync(join(tmpdir(), "quorate-ceremony-"));
  t.after(() => rmSync(home, { recursive: true }));
  const folder = join(home, "ceremony");
  const write = (name: string, text = "{}"): void => safeWriteFile(join(folder, name), text);
  for (const name of ["transcript.json", "scorecard.zkey", "sealed-answer.zkey"]) write(`final/${name}`);

  const warnings: string[] = [];
  const output = { step: () => {}, warn: (text: string) => void warnings.push(text) } as unknown as Output;
  const verify = (ifImpossible: "refuse" | "warn"): Promise<void> =>
    verifyCeremony({ home, output, signal: t.signal }, join(folder, "final"), ifImpossible);
  return { home, folder, write, warnings, verify };
}

test("a ceremony without its phase 1 is refused, or called unverified", async (t) => {
  const { warnings, verify } = makeUpCeremony(t);
  await assert.rejects(verify("refuse"), { code: "USAGE_CEREMONY" });
  await verify("warn");
  assert.match(warnings.join(), /wasn't verified/);
});

test("a ceremony that fails its check is never deployed", async (t) => {
  const { home, folder, write, verify } = makeUpCeremony(t);
  write("phase1.ptau");
  await assert.rejects(verify("warn"), { code: "USAGE_CEREMONY" });
  assert.equal(await hasPassed(home, folder), false);
});

test("a passed check counts until any file changes", async (t) => {
  const { home, folder, write, verify } = makeUpCeremony(t);
  write("phase1.ptau");
  for (const name of ["phase1.ptau", "final/scorecard.zkey", "final/scorecard.verifier.json"]) {
    await recordPass(home, folder);
    await verify("refuse");
    write(name, "changed");
    assert.equal(await hasPassed(home, folder), false);
  }
});
