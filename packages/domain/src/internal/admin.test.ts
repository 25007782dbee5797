import assert from "node:assert/strict";
import { createHmac } from "node:crypto";
import { once } from "node:events";
import { mkdtempSync, rmSync, statSync, writeFileSync } from "node:fs";
import { request } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, it } from "node:test";
import { RetryableError, silentLogger } from "@quorate/core/internal";
import { encodeState, keyAccountFrom } from "@quorate/service/internal";
import { assertCode, testHash } from "@quorate/testkit";
import { day, startS, World } from "../testing/world.ts";
import { type AdminHandlers, serveAdmin } from "./admin.ts";
import { readAuditPage } from "./audit.ts";
import { listOpenWork, sumEarnings } from "./chain/accounts.ts";
import { applyErasure } from "./erase-person.ts";
import { ImportError } from "./import/report.ts";
import { auditLog, domainStatus, importRecords, registerSubject } from "./offline.ts";
import { applyImport, applyRegistration, applyRename, createCodePage, summarizeState } from "./operations.ts";

/** A world whose agent serves the admin socket. */
async function served(work: (world: World) => Promise<void>, options: { dataDir?: string } = {}): Promise<void> {
  using world = await World.start(options);
  const { state } = world;
  const handlers: AdminHandlers = {
    "import-source": (order: Parameters<typeof applyImport>[1], signal, onProgress) =>
      applyImport(state, { ...order, onProgress }, signal),
    settle: () => assert.fail(),
    register: (order: Parameters<typeof applyRegistration>[1]) => applyRegistration(state, order),
    codes: (order: Parameters<typeof createCodePage>[1]) => createCodePage(state, order),
    erase: (order: Parameters<typeof applyErasure>[1], signal: AbortSignal) => applyErasure(world.state, order, signal),
    rename: (order: Parameters<typeof applyRename>[1]) => applyRename(state, order),
    auditPage: (order: Parameters<typeof readAuditPage>[1]) => readAuditPage(state, order),
    status: () => summarizeState(state),
    earnings: () => sumEarnings(state),
    work: () => listOpenWork(state),
  };
  const { dataDir, account } = world;
  const admin = await serveAdmin({ dataDir, account, handlers, now: () => Date.now(), logger: silentLogger });
  assert.ok(admin !== undefined);
  try {
    await work(world);
  } finally {
    await admin.close();
  }
}

describe("a running agent", () => {
  it("registers, imports and reports status for a caller with its key", async () => {
    await served(async ({ dataDir, account, state }) => {
      const access = { dataDir, account };
      const registered = await registerSubject({ ...access, reference: "E2" });
      assert.match(registered.code, /^[0-9A-Z]{4}(-[0-9A-Z]{4}){3}$/);
      assert.equal(registered.isNew, true);
      const path = join(dataDir, "more.csv");
      const rows = (id: string): string => `id,income,from,until\n${id},5,${day(startS)},\nE3,6,${day(startS)},\n`;
      const mapping = {
        version: 1,
        lists: "changes",
        subject: { column: "id" },
        records: [
          {
            attribute: "income",
            value: { column: "income" },
            validFrom: { column: "from" },
            validUntil: { column: "until" },
            budget: 2,
          },
        ],
      };
      const source = { format: "csv" as const, path };
      writeFileSync(path, rows("E2"));
      const progress: string[] = [];
      const onProgress = (step: string, count: number) => void progress.push(`${step} ${count}`);
      assert.deepEqual(await importRecords({ ...access, source, mapping, onProgress }), {
        rows: 2,
        subjects: 1,
        added: 2,
        corrected: 0,
        unchanged: 0,
      });
      assert.deepEqual(progress, ["read 2", "taken 2"]);
      writeFileSync(path, rows("").replace(",6,", ",x,"));
      const again = await importRecords({ ...access, source, mapping }).then(
        () => assert.fail("it was imported"),
        (error: unknown) => error,
      );
      assert.ok(again instanceof ImportError);
      assert.deepEqual(
        again.problems.map(({ line, rule }) => [line, rule]),
        [[2, "SUBJECT_MISSING"]],
      );
      const renamed = { ...mapping, subject: { column: "staff" } };
      await assert.rejects(importRecords({ ...access, source, mapping: renamed }), { details: { column: "staff" } });
      const status = await domainStatus(access);
      assert.deepEqual([status.subjects, status.enrolled, status.datasets[0]?.records], [3, 1, 3]);
      assert.deepEqual(status, summarizeState(state));
      assert.deepEqual(await auditLog({ ...access, reference: "E1" }), []);
    });
  });

  it("sends its whole audit log, unless there's a limit", async () => {
    await served(async ({ dataDir, account, state }) => {
      state.db.exec(`WITH RECURSIVE n (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 12000)
        INSERT INTO audit (subject_id, leaf, query, asker, consent_hash, outcome, quoted_at)
        SELECT 1, '0', i, '0x', '0x', 'refused', i / 7 FROM n`);
      const readQueries = async (filter: object) =>
        (await auditLog({ dataDir, account, ...filter })).map(({ query }) => Number(query));
      const newest = (length: number) => Array.from({ length }, (_, index) => 12_000 - index);

      assert.deepEqual(await readQueries({}), newest(12_000));
      assert.deepEqual(await readQueries({ limit: 1_001 }), newest(1_001));
      assert.deepEqual(await readQueries({ since: 1_500 }), newest(1_501));
    });
  });

  it("is reachable in a folder whose path is too long for a socket", async (t) => {
    const dataDir = mkdtempSync(join(tmpdir(), "quorate-domain-".padEnd(120, "x")));
    t.after(() => rmSync(dataDir, { recursive: true, force: true }));
    await served(
      async ({ account, state }) => {
        assert.equal(statSync(join(dataDir, "admin.sock")).mode & 0o777, 0o600);
        assert.deepEqual(await domainStatus({ dataDir, account }), summarizeState(state));
      },
      { dataDir },
    );
  });

  it("rejects commands from another key, replayed and outdated ones, and keeps its socket private", async () => {
    await served(async ({ dataDir, account }) => {
      const socketPath = join(dataDir, "admin.sock");
      assert.equal(statSync(socketPath).mode & 0o777, 0o600);
      await assertCode(domainStatus({ dataDir, account: keyAccountFrom(testHash(1)) }), "STATE_KEY_WRONG");
      const send = (body: string, mark: string, own: object = { "x-progress": 1 }): Promise<string> =>
        new Promise((resolve, reject) => {
          const call = request({ socketPath, method: "POST", headers: { "x-mark": mark, ...own } }, (response) => {
            let text = "";
            response.on("data", (chunk: Buffer) => {
              text += chunk.toString();
            });
            response.on("end", () => resolve(text));
          });
          call.on("error", reject);
          call.end(body);
        });
      const markOf = (body: string): string =>
        createHmac("sha256", account.deriveSecret("domain-admin")).update(body).digest("hex");
      const fresh = encodeState({ order: "status", parts: {}, at: Date.now() });
      assert.match(await send(fresh, markOf(fresh), {}), /STATE_NEWER.*Upgrade/);
      assert.match(await send(fresh, markOf(fresh)), /"result"/);
      assert.match(await send(fresh, markOf(fresh)), /STATE_KEY_WRONG/);
      const old = encodeState({ order: "status", parts: {}, at: Date.now() - 61_000 });
      assert.match(await send(old, markOf(old)), /STATE_KEY_WRONG/);
      assert.match(await send("garbage", ""), /STATE_KEY_WRONG/);
      assert.match(await send("garbage", markOf("garbage")), /STATE_CORRUPT/);
    });
  });

  it("leaves no blocking socket behind, and a state locked by another process is reported as in use", async () => {
    using world = await World.start();
    const { dataDir, account } = world;
    await assertCode(domainStatus({ dataDir, account }), "ALREADY_RUNNING");
    world.close();
    assert.equal((await domainStatus({ dataDir, account })).subjects, 1);
  });
});

it("tells a caller to repeat a command during which the server stopped", async () => {
  using world = await World.start();
  const { dataDir, account } = world;
  const started = Promise.withResolvers<void>();
  const status = async (_: never, signal: AbortSignal) => {
    started.resolve();
    await once(signal, "abort");
    signal.throwIfAborted();
  };
  const handlers = { status } as unknown as AdminHandlers;
  const admin = await serveAdmin({ dataDir, account, handlers, now: Date.now, logger: silentLogger });

  const refused = assertCode(domainStatus({ dataDir, account }), "SERVER_STOPPED");
  await started.promise;
  await admin?.close();
  assert.ok((await refused) instanceof RetryableError);
});
