import assert from "node:assert/strict";
import { once } from "node:events";
import { mkdtemp, rm } from "node:fs/promises";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { FatalError, jobIdOf } from "quorate/core";
import { checkCertificate, parseCertificate } from "quorate/sdk";
import { fileRunStore } from "quorate/sdk/node";
import { mockJobMarket } from "quorate/sdk/testing";
import { createApp, type Jobs } from "../src/app.ts";

const TABLE = "group,amount\nAda,7\nAda,6\n";
const RESULT = "Ada: 13\n";
const CAVEATS = { warnings: ["Status is ignored."], tables: [{ description: "Left out: Status" }] };

/** Starts the service on a mock market with one settled job. */
async function start(t: TestContext) {
  const market = mockJobMarket();
  const certificate = parseCertificate(market.certificate(RESULT));
  const jobId = jobIdOf(certificate.request, market.accepts);
  const runJob = t.mock.fn<Jobs["runJob"]>(async () => ({ jobId, text: RESULT, ...CAVEATS }));
  const certify = t.mock.fn<Jobs["certify"]>(async () => certificate);
  t.mock.method(console, "error", () => undefined);

  const folder = await mkdtemp(join(tmpdir(), "certificates-"));
  const certificates = fileRunStore({ directory: folder });
  const app = createApp({ runJob, certify }, { certificates, maxPrice: "1" });
  const server = app.listen(0, "127.0.0.1");
  t.after(() => server.close());
  t.after(() => rm(folder, { recursive: true }));
  await once(server, "listening");

  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const post = (key: string, body = TABLE) =>
    fetch(`${url}/reports`, { method: "POST", headers: { "Content-Type": "text/csv", "Idempotency-Key": key }, body });
  return { market, runJob, certify, certificates, url, post };
}

test("returns the result with its caveats, and publishes a certificate that anyone can check", async (t) => {
  const { market, url, post } = await start(t);
  const { result, warnings, tables, certificate } = await (await post("may")).json();
  assert.deepEqual([result, warnings, tables], [RESULT, CAVEATS.warnings, ["Left out: Status"]]);

  const published = await (await fetch(url + certificate)).text();
  assert.equal((await checkCertificate(published, market)).verdict, "accepted");
});

test("gives a repeated request the same ID, so that it's paid for once", async (t) => {
  const { runJob, post } = await start(t);
  for (const key of ["may", "may", "june"]) await post(key);

  const ids = runJob.mock.calls.map((call) => call.arguments[0].id);
  assert.deepEqual(ids, ["report-may", "report-may", "report-june"]);
});

test("reports a key that was used for another table", async (t) => {
  const { runJob, post } = await start(t);
  runJob.mock.mockImplementation(() => Promise.reject(new FatalError("RUN_ID_REUSED", "The data differs.")));

  assert.equal((await post("may")).status, 409);
});

test("asks for a retry only if that can help", async (t) => {
  const { runJob, post } = await start(t);
  const statuses = { RUN_ERASED: 410, USAGE_FILE: 422, USAGE_PROGRAM: 422, JOB_INCONCLUSIVE: 424, TOO_FEW_OFFERS: 503 };

  for (const [code, status] of Object.entries(statuses)) {
    runJob.mock.mockImplementation(() => Promise.reject(new FatalError(code, "It failed.")));
    assert.equal((await post("may")).status, status, code);
  }
});

test("returns a paid result even if its certificate has to wait", async (t) => {
  const { certify, post } = await start(t);
  certify.mock.mockImplementationOnce(() => Promise.reject(new Error("The relays are down.")));

  const { result, warnings, certificate } = await (await post("may")).json();
  assert.deepEqual([result, warnings, certificate], [RESULT, CAVEATS.warnings, null]);
  assert.ok((await (await post("may")).json()).certificate);
});

test("runs nothing without a key or a table", async (t) => {
  const { runJob, post } = await start(t);

  assert.equal((await post("")).status, 400);
  assert.equal((await post("may", "")).status, 400);
  assert.equal(runJob.mock.callCount(), 0);
});

test("serves nothing from the store but certificates", async (t) => {
  const { certificates, url } = await start(t);
  await certificates.put("private", "{}");

  assert.equal((await fetch(`${url}/certificates/private.json`)).status, 404);
});
