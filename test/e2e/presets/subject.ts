// A person replaces their key twice, recovers on another device, and consents to a query there.
import assert from "node:assert/strict";
import { until } from "@quorate/testkit";
import { startDataProvider } from "./data-provider.ts";
import type { Market } from "./market.ts";
import { runJson, TIMEOUT_MS } from "./member.ts";
import { askWithTestKeys } from "./test-keys.ts";

const ID_DOCUMENT = "--name Ada --birth-date 1990-05-17 --document X123456";

export async function replaceAndRecoverKey({
  chain,
  requesters,
}: Market<"employer" | "laptop" | "desktop">): Promise<void> {
  const { employer, laptop, desktop } = requesters;
  const url = await startDataProvider(chain, employer, [laptop, desktop]);
  const provider = `--provider ${employer.address} --url ${url}`;
  const enroll = async (options: string) => {
    const { code } = await runJson(employer, `data-provider register E-1 ${ID_DOCUMENT}`);
    return runJson(laptop, `subject enroll ${code} ${ID_DOCUMENT} ${options}`);
  };

  await enroll(provider);
  const exposed = await enroll("--new-key");
  const { recoveryKey, subjectId } = await enroll("--new-key");
  const { current, earlier } = await runJson(laptop, "subject recovery-keys");
  assert.deepEqual([current, earlier], [recoveryKey, [exposed.recoveryKey]]);

  await desktop.fail(`subject recover ${provider}`, /CANNOT_ANSWER/, exposed.recoveryKey);
  const recovered = await runJson(desktop, `subject recover ${provider}`, recoveryKey);
  assert.equal(recovered.subjectId, subjectId);

  const findPublished = async () => {
    const { records } = await runJson(desktop, "subject record");
    return records.find(({ state }: { state: string }) => state === "published");
  };
  const record = await until(findPublished, { timeoutMs: TIMEOUT_MS, everyMs: 10_000 });
  assert.deepEqual(record.values, { income: "950 EUR" });

  await askWithTestKeys(laptop, desktop, { url, provider: employer.address, idDocument: ID_DOCUMENT });
}
