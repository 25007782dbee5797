// `quorate data-provider erase`, in-process and without a chain.
import assert from "node:assert/strict";
import { copyFileSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { PassThrough } from "node:stream";
import { test } from "node:test";
import { initDomain, registerSubject } from "@quorate/domain/internal";
import { keyAccountFrom } from "@quorate/service/internal";
import { assertCode, testAddress, testHash } from "@quorate/testkit";
import type { Context } from "../framework/context.ts";
import { createOutput } from "../output/output.ts";
import { erase } from "./erase.ts";
import { dataProviderDataFolder, writeDataProviderSettings } from "./settings.ts";

test("names the file of erasures, and asks before repeating them", async (t) => {
  const home = mkdtempSync(join(tmpdir(), "quorate-erase-"));
  t.after(() => rmSync(home, { recursive: true }));
  t.mock.getter(process, "stdin", () => new PassThrough());
  const access = { dataDir: dataProviderDataFolder(home), account: keyAccountFrom(testHash(1)) };
  const provider = testAddress(1);
  const attributes = [{ name: "income", unit: "EUR", scale: 2, signed: false, description: "" }];
  const definition = { version: 1, name: "payroll", history: false, attributes, scorecards: [] };
  writeDataProviderSettings(home, { version: 1, provider, agentKey: "agent", name: "Works", offers: [] });
  await initDomain({ ...access, chainId: 1, market: testAddress(2), provider, definition });
  await registerSubject({ ...access, reference: "E1" });

  const run = async (reference: string | undefined, options: object): Promise<string> => {
    let shown = "";
    const stdout = { write: (text: unknown) => (shown += text) };
    const output = createOutput({ json: false, stdout, stderr: { write: () => true } });
    const context = { home, output, signal: t.signal, account: async () => access.account };
    await erase(context as unknown as Context, reference, options);
    return shown;
  };

  const [database, from] = [join(access.dataDir, "domain.db"), join(access.dataDir, "erasures.json")];
  copyFileSync(database, join(home, "backup"));
  assert.ok((await run("E1", { yes: true })).includes(`Keep a copy of ${from} apart from your backups.`));
  copyFileSync(join(home, "backup"), database);

  assert.match((await assertCode(run(undefined, { from }), "USAGE_CONFIRM")).message, /To erase E1 for good/);
  assert.match(await run(undefined, { from, yes: true }), /New to your database: 1\.\nErased E1\./);
  assert.match(await run(undefined, { from }), /New to your database: 0\.\nNobody had to be erased\./);
});
