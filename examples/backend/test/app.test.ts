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
import { createApp, type Jobs, publishCertificate } from "../src/app.ts";

const TABLE = "group,amount\nAda,7\nAda,6\n";
const RESULT = "Ada: 13\n";
const CAVEATS = { warnings: ["Status is ignored."], tables: [{ description: "Left out: Status" }] };

/** Starts the service on a mock market with one settled job. */
async function start(t: TestContext) {
  const market = mockJobMarket();
  const certificate = parseCertificate(market.certificate(RESULT));
  const jobId = jobIdOf(certificate.request, market.accepts);
  const startJob = t.mock.fn<Jobs["startJob"]>(async () => ({ status: "unpaid", ...CAVEATS }));
  const getRun = t.mock.fn<Jobs["getRun"]>(async (id) => ({ id, status: "finished" }));
  const resumeRun = async () => ({ jobId, text: RESULT, ...CAVEATS });
  const quorate = { startJob, getRun, resumeRun, certify: async () => certificate };
  t.mock.method(console, "error", () => undefined);

  const folder = await mkdtemp(join(tmpdir(), "certificates-"));
  const certificates = fileRunStore({ directory: folder });
  const app = createApp(quorate, { certificates, maxPrice: "1" });
  const server = app.listen(0, "127.0.0.1");
  t.after(() => server.close());
  t.after(() => rm(folder, { recursive: true }));
  await once(server, "listening");

  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const post = (key: string, body = TABLE) =>
    fetch(`${url}/reports`, { method: "POST", headers: { "Content-Type": "text/csv", "Idempotency-Key": key }, body });
  const get = (key: string) => fetch(`${url}/reports/${key}`);
  return { market, jobId, quorate, startJob, getRun, certificates, url, post, get };
}

test("answers at once, and later has the result, its caveats, and a certificate that anyone can check", async (t) => {
  const { market, jobId, quorate, certificates, url, post, get } = await start(t);
  const started = await post("may");
  assert.deepEqual([started.status, started.headers.get("Location")], [202, "/reports/may"]);

  // A paid result doesn't wait for its certificate.
  const report = await (await get("may")).json();
  assert.partialDeepStrictEqual(report, { result: RESULT, warnings: CAVEATS.warnings, tables: ["Left out: Status"] });
  assert.equal(report.certificate, null);

  await publishCertificate(quorate, certificates, jobId);
  const { certificate } = await (await get("may")).json();
  const published = await (await fetch(url + certificate)).text();
  assert.equal((await checkCertificate(published, market)).verdict, "accepted");
});

test("says where a report stands", async (t) => {
  const { getRun, get } = await start(t);
  const statuses = [
    ["unpaid", 202],
    ["settled", 202],
    ["failed", 424],
    ["erased", 410],
    [undefined, 404],
  ] as const;

  for (const [status, code] of statuses) {
    getRun.mock.mockImplementation(async (id) => status && { id, status });
    assert.equal((await get("may")).status, code, status);
  }
});

test("gives a repeated request the same ID, so that it's paid for once", async (t) => {
  const { startJob, post } = await start(t);
  for (const key of ["may", "may", "june"]) await post(key);

  const ids = startJob.mock.calls.map((call) => call.arguments[0].id);
  assert.deepEqual(ids, ["report-may", "report-may", "report-june"]);
});

test("reports a key that was used for another table", async (t) => {
  const { startJob, post } = await start(t);
  startJob.mock.mockImplementation(() => Promise.reject(new FatalError("RUN_ID_REUSED", "The data differs.")));

  assert.equal((await post("may")).status, 409);
});

test("asks for a retry only if that can help", async (t) => {
  const { startJob, post } = await start(t);
  const statuses = { RUN_ERASED: 410, RESULT_EXPIRED: 410, USAGE_FILE: 422, USAGE_PROGRAM: 422, FUNDS_MISSING: 503 };

  for (const [code, status] of Object.entries(statuses)) {
    startJob.mock.mockImplementation(() => Promise.reject(new FatalError(code, "It failed.")));
    assert.equal((await post("may")).status, status, code);
  }
});

test("runs nothing without a key or a table", async (t) => {
  const { startJob, post } = await start(t);

  assert.equal((await post("")).status, 400);
  assert.equal((await post("may", "")).status, 400);
  assert.equal(startJob.mock.callCount(), 0);
});

test("serves nothing from the store but certificates", async (t) => {
  const { certificates, url } = await start(t);
  await certificates.put("private", "{}");

  assert.equal((await fetch(`${url}/certificates/private.json`)).status, 404);
});
