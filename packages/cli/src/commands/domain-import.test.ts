// `quorate domain import` as a script calls it, in this process and without a chain.
import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { initDomain } from "@quorate/domain";
import { keyAccountFrom } from "@quorate/service";
import { testAddress, testHash } from "@quorate/testkit";
import type { Context } from "../context.ts";
import { domainData, writeDomainSettings } from "../domain-files.ts";
import { createOutput } from "../output.ts";
import { importRecords } from "./domain-import.ts";

test("a dry run shows what was understood and stores nothing; what was said once is kept for next month", async (t) => {
  const home = mkdtempSync(join(tmpdir(), "quorate-import-"));
  t.after(() => rmSync(home, { recursive: true }));
  const account = keyAccountFrom(testHash(1));
  const provider = testAddress(1);
  const attributes = [{ name: "income", unit: "EUR", scale: 2, signed: false, description: "" }];
  const definition = { version: 1, name: "payroll", history: false, attributes, scorecards: [] };
  writeDomainSettings(home, { version: 1, provider, agentKey: "agent", name: "Works", offers: [] });
  await initDomain({ dataDir: domainData(home), account, chainId: 1, market: testAddress(2), provider, definition });
  const [file, mapping] = [join(home, "pay.csv"), join(home, "columns.jsonc")];
  const record =
    '"attribute": "income", "value": { "column": "income" }, "validFrom": { "column": "from" }, "validUntil": "2099-12-31", "budget": 5';
  const written = `// {ours}\n{\n  "version": 1,\n  "subject": { "column": "id" },\n  "records": [{ ${record} }],\n}\n`;
  writeFileSync(mapping, written);
  let [shown, logged] = ["", ""];
  const stdout = { write: (text: unknown) => (shown += text) };
  const output = createOutput({ json: false, stdout, stderr: { write: (text: unknown) => (logged += text) } });
  const context = { home, output, signal: t.signal, account: async () => account } as unknown as Context;
  const take = async (options: object): Promise<string> => {
    shown = "";
    await importRecords(context, file, { mapping, yes: true, ...options });
    return shown;
  };

  writeFileSync(file, "id;income;from\nE1;58.200;03/04/2026\nE2;41.250;03/04/2026\nSumme;99.450;\n");
  await assert.rejects(take({ dryRun: true }), { code: "IMPORT_REFUSED" });
  assert.match(shown, /--decimal \.: 58\.20*; --decimal '?,'?: 58200/);
  const said = { decimal: ",", dates: "dmy" };
  await take({ ...said, dryRun: true });
  assert.match(shown, /Line 4 is left out: it's a total\nid: E1 · from: 2026-04-03 · income: 58200\n/);
  assert.match(shown, /2 values from 41250 to 58200, 99450 in all/);
  assert.equal(readFileSync(mapping, "utf8"), written);
  assert.match(await take(said), /2 added/);
  assert.match(readFileSync(mapping, "utf8"), /^\/\/ \{ours\}\n/);
  assert.match(await take({ correct: true }), /2 unchanged/);
  assert.doesNotMatch(logged, /58.?200|41.?250/);
});
