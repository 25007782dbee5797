import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { PassThrough } from "node:stream";
import { type TestContext, test } from "node:test";
import { parseTrustPolicy } from "@quorate/sdk/steps";
import { testAddress, testHash } from "@quorate/testkit";
import { createOutput } from "../../output/output.ts";
import { readTrust, writeTrust } from "../../state/trust-file.ts";
import { offerToDeny } from "./deny.ts";

const [liar, honest] = [testAddress(1), testAddress(2)];

async function offer(t: TestContext, answer: string | undefined) {
  const home = mkdtempSync(join(tmpdir(), "quorate-deny-"));
  t.after(() => rmSync(home, { recursive: true }));
  const allow = [{ provider: liar, organization: "Dune\nData" }, { provider: honest }];
  writeTrust(home, parseTrustPolicy({ version: 1, allow }));
  const lines: unknown[] = [];
  const stream = { write: (text: unknown) => lines.push(text) };
  const output = createOutput({ json: false, stdout: stream, stderr: stream });
  const terminal =
    answer === undefined ? undefined : { input: new PassThrough().end(answer), output: new PassThrough() };
  await offerToDeny(
    { home, output, signal: t.signal, next: (words) => `quorate ${words}` },
    testHash(1),
    [liar],
    terminal,
  );
  const policy = readTrust(home);
  return { printed: lines.join(""), allowed: policy.allow.length, denied: policy.deny.map(({ provider }) => provider) };
}

test("answering yes moves a dishonest provider to the deny list", async (t) => {
  const { printed, ...lists } = await offer(t, "y\n");
  assert.match(printed, /^! Dune\\nData gave a wrong result/);
  assert.deepEqual(lists, { allowed: 1, denied: [liar] });
});

test("without an answer or a terminal, denies no one and prints the command", async (t) => {
  for (const answer of ["\n", "", undefined]) {
    const { printed, ...lists } = await offer(t, answer);
    assert.ok(printed.includes(`quorate trust deny ${liar}\n`));
    assert.deepEqual(lists, { allowed: 2, denied: [] });
  }
});
