import assert from "node:assert/strict";
import { it } from "node:test";
import { startPostgres, until } from "@quorate/testkit";
import { connectPostgres, openPool } from "../../../packages/cluster/src/connect.ts";

const IS_ENCRYPTED = "SELECT ssl FROM pg_stat_ssl WHERE pid = pg_backend_pid()";

it("the TLS modes behave as in psql", async (t) => {
  await using postgres = await startPostgres({ tls: true });
  const outcome = async (query: string): Promise<string> => {
    try {
      const client = await connectPostgres(postgres.url + query);
      const { rows } = await client.query(IS_ENCRYPTED).finally(() => client.end());
      return rows[0].ssl ? "tls" : "plain";
    } catch {
      return "refused";
    }
  };
  const modes = ["", ...["disable", "allow", "prefer", "require", "verify-full"].map((mode) => `?sslmode=${mode}`)];
  const outcomes = async (): Promise<string> => (await Promise.all(modes.map(outcome))).join(" ");
  assert.equal(await outcomes(), "tls plain plain tls tls refused");

  const root = `sslrootcert=${postgres.certificate}`;
  assert.equal(await outcome(`?sslmode=verify-ca&${root}`), "tls");
  assert.equal(await outcome(`?sslmode=verify-full&${root}&host=localhost`), "tls");
  assert.equal(await outcome("?sslmode=verify-ca"), "refused");
  await assert.rejects(connectPostgres(`${postgres.url}?sslmode=requrie`), /sslmode isn't valid/);
  const pool = await openPool(postgres.url);
  assert.deepEqual((await pool.query(IS_ENCRYPTED).finally(() => pool.end())).rows, [{ ssl: true }]);

  const admin = await connectPostgres(postgres.url);
  t.after(() => admin.end());
  const [{ hba_file: file }] = (await admin.query("SHOW hba_file")).rows;
  const admit = async (kind: string, expected: string): Promise<void> => {
    await admin.query(`COPY (SELECT '${kind} all all 127.0.0.1/32 trust') TO '${file}'`);
    await admin.query("SELECT pg_reload_conf()");
    await until(async () => (await outcomes()) === expected, { timeoutMs: 20_000, everyMs: 50, what: expected });
  };
  await admit("hostssl", "tls refused tls tls tls refused");
  await admit("hostnossl", "plain plain plain plain refused refused");
  await admin.query("ALTER SYSTEM SET ssl = off");
  await admit("host", "plain plain plain plain refused refused");
});
