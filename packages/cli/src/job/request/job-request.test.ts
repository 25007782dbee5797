import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { createOutput } from "../../output/output.ts";
import { run } from "../../program.ts";

test("says what reward-root gives, and names the template, before anything can be paid", async (t) => {
  const home = mkdtempSync(join(tmpdir(), "quorate-request-"));
  t.after(() => rmSync(home, { recursive: true, force: true }));
  const list = join(home, "list.csv");
  writeFileSync(list, `account,amount\n0x${"1".repeat(40)},7\n`);

  let text = "";
  const sink = { write: (part: string | Uint8Array) => (text += String(part)) };
  // There is no network, so the command stops after it has loaded the job.
  await run(["--home", home, "job", "request", "reward-root", "--data", list, "--price", "1"], () =>
    createOutput({ json: false, stdout: sink, stderr: sink }),
  );
  assert.match(text, /pays nobody.*quorate create rewards.*CONFIG_NO_NETWORK/s);
});
