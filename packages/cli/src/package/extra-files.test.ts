import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { loadPackage } from "./load-package.ts";

test("sends the previous list of reward-root, also when both lists have the same file name", async (t) => {
  const folder = mkdtempSync(join(tmpdir(), "quorate lists "));
  t.after(() => rmSync(folder, { recursive: true, force: true }));
  const list = (amount: number): string => `account,amount\n0x${"1".repeat(40)},${amount}\n`;
  const [april = "", may = ""] = ["april", "may"].map((month, index) => {
    mkdirSync(join(folder, month));
    writeFileSync(join(folder, month, "rewards.csv"), list(index + 1));
    return join(folder, month, "rewards.csv");
  });
  for (const data of [[may], [april, may]]) {
    const options = { output: "1M", data, set: [`previous=${april}`] };
    const { manifest, files } = await loadPackage("reward-root", options, folder);
    const text = (name: string): string => new TextDecoder().decode(files.get(name));
    assert.deepEqual([manifest.args, files.size], [["previous=previous.csv"], 3]);
    assert.deepEqual([text("previous.csv"), text("rewards.csv")], [list(1), list(2)]);
  }
});

test("sends a BLT file unchanged, and warns if it isn't UTF-8", async (t) => {
  const folder = mkdtempSync(join(tmpdir(), "quorate-blt-"));
  t.after(() => rmSync(folder, { recursive: true, force: true }));
  for (const encoding of ["utf8", "latin1"] as const) {
    const bytes = Buffer.from('2 1\n3 1 2 0\n0\n"Bär"\n"Lund"\n"Ward"\n', encoding);
    writeFileSync(join(folder, "ward.blt"), bytes);
    const { files, notes = [] } = await loadPackage("stv@1.1", { data: [join(folder, "ward.blt")] }, folder);
    assert.ok(bytes.equals(files.get("ward.blt") ?? Buffer.of()));
    assert.equal(/isn't UTF-8/.test(notes.join()), encoding === "latin1");
  }
});
