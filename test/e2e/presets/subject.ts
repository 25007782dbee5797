// A person replaces their key twice, recovers on another device, and consents to a query there.
import assert from "node:assert/strict";
import { startDataProvider } from "./data-provider.ts";
import type { Market } from "./market.ts";
import { runJson } from "./member.ts";
import { askWithTestKeys } from "./test-keys.ts";

const ID_DOCUMENT = "--name Ada --birth-date 1990-05-17 --document X123456";

export async function replaceAndRecoverKey({
  chain,
  requesters,
}: Market<"employer" | "laptop" | "desktop" | "lender">): Promise<void> {
  const { employer, laptop, desktop, lender } = requesters;
  const url = await startDataProvider(chain, employer, [laptop, desktop, lender]);
  const provider = `--provider ${employer.address} --url ${url}`;
  const enroll = async (options: string) => {
    const { code } = await runJson(employer, `data-provider register E-1 ${ID_DOCUMENT}`);
    return runJson(laptop, `subject enroll ${code} ${ID_DOCUMENT} ${options}`);
  };

  // The link exists before anyone has enrolled, so the dataset has no root yet.
  const question = `--url ${url} --attribute income --at-least 900 ${ID_DOCUMENT}`;
  const waiting = lender.start(`query check loan ${question} --yes`);
  const [link] = await waiting.waitFor(/http:\S+\/consent\/\S{22}/);
  await waiting.kill();
  assert.equal((await fetch(link)).status, 200, "the page takes a listed asker's signed link");

  await enroll(provider);
  const exposed = await enroll("--new-key");
  const { recoveryKey, subjectId } = await enroll("--new-key");
  const { current, earlier } = await runJson(laptop, "subject recovery-keys");
  assert.deepEqual([current, earlier], [recoveryKey, [exposed.recoveryKey]]);

  await desktop.fail(`subject recover ${provider}`, /CANNOT_ANSWER/, exposed.recoveryKey);
  const recovered = await runJson(desktop, `subject recover ${provider}`, recoveryKey);
  assert.equal(recovered.subjectId, subjectId);

  // This waits until the record is published.
  await desktop.run(`subject consent ${link} --yes`);
  const { records } = await runJson(desktop, "subject record");
  assert.deepEqual([records[0].state, records[0].values], ["published", { income: "950 EUR" }]);

  const [{ status, isYes, keyRisk, accepts }] = await Promise.all([
    runJson(lender, "query check loan --yes"),
    askWithTestKeys(laptop, desktop, { url, provider: employer.address, idDocument: ID_DOCUMENT }),
  ]);
  assert.deepEqual([status, isYes, keyRisk, accepts.testKeys], ["yes", false, "test-keys", undefined]);
}
