// A query on a market with test keys.
import assert from "node:assert/strict";
import type { Address } from "viem";
import { type Member, runJson } from "./member.ts";

const WARNING = /Test keys: answers can be forged/;

/** The answer is verified at once, everything warns, and a checker has to accept the keys. */
export async function askWithTestKeys(
  asker: Member,
  person: Member,
  { url, provider, idDocument }: { url: string; provider: Address; idDocument: string },
): Promise<void> {
  await person.run("subject card --out card.json");
  const question = `--url ${url} --subject card.json --attribute income --at-least 900 ${idDocument}`;
  const { queryId } = await runJson(asker, `query ask ${question} --out question.json`);
  await person.run("subject consent question.json --out consent.json --yes");
  await asker.run(`query ask ${queryId} --consent consent.json --yes`);

  const { stdout, stderr } = await asker.run(`query answer ${queryId} --json`);
  const { answer, isProven, keyRisk } = JSON.parse(stdout);
  assert.deepEqual([answer, isProven, keyRisk], [true, true, "test-keys"]);
  assert.match(stderr, WARNING);
  assert.match((await asker.run(`query receipt ${queryId} --out receipt.json`)).stderr, WARNING);

  const verify = `query verify receipt.json --provider ${provider} --expect question.json ${idDocument}`;
  await asker.fail(verify, /RECEIPT_TEST_KEYS/);
  const { isYes, sentence } = await runJson(asker, `${verify} --accept-test-keys`);
  assert.equal(isYes, true);
  assert.match(sentence, WARNING);
}
