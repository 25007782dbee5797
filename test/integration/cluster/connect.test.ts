import assert from "node:assert/strict";
import { execFile, execFileSync } from "node:child_process";
import { chmodSync, cpSync, globSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import { it } from "node:test";
import { getCACertificates, setDefaultCACertificates } from "node:tls";
import { promisify } from "node:util";
import { connectPostgres, databaseError, embedVariables, openPool } from "@quorate/cluster/internal";
import { startPostgres, until } from "@quorate/testkit";
import { newFolder, sql, withEnvironment } from "./servers.ts";

type Outcome = "tls" | "plain" | "refused";
type Environment = Readonly<Record<string, string>>;
/** The user, the URL's options, what happens, and the environment. */
type Case = readonly [user: string, options: string, outcome: Outcome, env?: Environment];

const OUTCOME =
  "SELECT CASE WHEN ssl THEN 'tls' ELSE 'plain' END AS value FROM pg_stat_ssl WHERE pid = pg_backend_pid()";
const MODES = ["", ...["disable", "allow", "prefer", "require", "verify-ca", "verify-full"].map((m) => `sslmode=${m}`)];
/** Debian's wrapper of the same name starts Perl first. */
const psql = globSync("/usr/lib/postgresql/*/bin/psql").sort().at(-1) ?? "psql";
const run = promisify(execFile);

/** One case for the default and for each `sslmode`, from the weakest to the strictest. */
const inEachMode = (user: string, more: string, outcomes: string, env?: Environment): Case[] =>
  MODES.map((mode, at) => [
    user,
    [mode, more].filter(Boolean).join("&"),
    outcomes.split(" ")[at] as Outcome,
    env ?? {},
  ]);

function askPsql(url: string, env: Environment): Promise<string> {
  return run(psql, ["-XwAtc", OUTCOME, url], { env }).then(
    ({ stdout }) => stdout.trim(),
    (error) => (error.code === 2 ? "refused" : Promise.reject(error)),
  );
}

function askQuorate(url: string, env: Environment): Promise<string> {
  return withEnvironment(env, () =>
    sql(url, OUTCOME).then(
      ([row]) => String(row?.value),
      (error) => (databaseError(url, error).code === "DATABASE_REFUSED" ? "refused" : `unexplained: ${error}`),
    ),
  );
}

/** A folder with these files, each copied from a path. */
function newHome(files: Readonly<Record<string, string>>): Environment {
  const HOME = newFolder();
  mkdirSync(join(HOME, ".postgresql"));
  for (const [name, from] of Object.entries(files)) cpSync(from, join(HOME, name));
  return { HOME };
}

function createFiles(serverCertificate: string) {
  const folder = newFolder();
  const openssl = (words: string): unknown =>
    execFileSync("openssl", words.split(" "), { cwd: folder, stdio: "ignore" });
  const write = (name: string, text: string, mode = 0o600): string => {
    writeFileSync(join(folder, name), text);
    chmodSync(join(folder, name), mode);
    return join(folder, name);
  };
  openssl("req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=holder -keyout key -out cert");
  openssl("pkey -in key -aes256 -passout pass:phrase -out locked");
  write("index", "");
  write("ca.cnf", "[ca]\ndefault_ca=own\n[own]\ndatabase=index\ndefault_md=sha256\ndefault_crl_days=1\n");
  const authority = `ca -config ca.cnf -cert ${serverCertificate} -keyfile ${serverCertificate.replace(/crt$/, "key")}`;
  openssl(`${authority} -gencrl -out empty.crl`);
  openssl(`${authority} -revoke ${serverCertificate}`);
  openssl(`${authority} -gencrl -out revoking.crl`);
  const passwords = "# a comment\nother:*:*:*:wrong\n127.0.0.1:*:postgres:scram:a+b\\:c\n*:*:*:*:wrong\n";
  return {
    cert: join(folder, "cert"),
    key: join(folder, "key"),
    lockedKey: join(folder, "locked"),
    openKey: write("open", readFileSync(join(folder, "key"), "utf8"), 0o644),
    emptyCrl: join(folder, "empty.crl"),
    revokingCrl: join(folder, "revoking.crl"),
    passwords: write("passwords", passwords),
    openPasswords: write("open-passwords", passwords, 0o644),
  };
}

it("connection options mean what they mean to psql", async () => {
  await using postgres = await startPostgres({ tls: true });
  const { certificate } = postgres;
  const files = createFiles(certificate);
  const toUrl = (user: string, options: string): string =>
    `${postgres.url.replace("quorate", user)}${options && `?${options}`}`;
  const nobody = newHome({});
  const compare = async (cases: readonly Case[]): Promise<void> => {
    const wrong: string[] = [];
    for (const [user, options, expected, more] of cases) {
      const [url, env] = [toUrl(user, options), { ...nobody, ...more }];
      const [theirs, ours] = await Promise.all([askPsql(url, env), askQuorate(url, env)]);
      if (theirs !== expected || ours !== expected)
        wrong.push(`${url} ${JSON.stringify(more)}: expected ${expected}, psql ${theirs}, Quorate ${ours}`);
    }
    assert.deepEqual(wrong, []);
  };
  const reload = async (setting: string, hasApplied: () => Promise<boolean>): Promise<void> => {
    await sql(postgres.url, `ALTER SYSTEM SET ${setting}`);
    await sql(postgres.url, "SELECT pg_reload_conf()");
    await until(hasApplied, { timeoutMs: 30_000, what: setting });
  };

  const data = dirname(certificate);
  cpSync(files.cert, join(data, "clients.crt"));
  chmodSync(join(data, "clients.crt"), 0o644);
  const rules = {
    quorate: "host trust",
    encrypted: "hostssl trust",
    unencrypted: "hostnossl trust",
    scram: "host scram-sha-256",
    clear: "host password",
    holder: "hostssl cert",
  };
  const lines = Object.entries(rules).map(([user, rule]) => rule.replace(" ", ` all ${user} 127.0.0.1/32 `));
  writeFileSync(join(data, "pg_hba.conf"), lines.join("\n"));
  for (const user of Object.keys(rules).slice(1)) await sql(postgres.url, `CREATE ROLE ${user} LOGIN PASSWORD 'a+b:c'`);
  const holder = `sslcert=${files.cert}&sslkey=${files.key}`;
  await reload("ssl_ca_file = 'clients.crt'", async () => (await askPsql(toUrl("scram", ""), nobody)) === "refused");

  const [root, stranger] = [`sslrootcert=${certificate}`, `sslrootcert=${files.cert}`];
  const password = "password=a+b%3Ac";
  const trusting = newHome({ ".postgresql/root.crt": certificate });
  const suspicious = newHome({ ".postgresql/root.crt": files.cert });
  const revoking = newHome({ ".postgresql/root.crt": certificate, ".postgresql/root.crl": files.revokingCrl });
  const identified = newHome({ ".postgresql/postgresql.crt": files.cert, ".postgresql/postgresql.key": files.key });
  await compare([
    ...inEachMode("quorate", "", "tls plain plain tls tls refused refused"),
    ...inEachMode("encrypted", "", "tls refused tls tls tls refused refused"),
    ...inEachMode("unencrypted", "", "plain plain plain plain refused refused refused"),
    // The certificate is for localhost, not for 127.0.0.1.
    ...inEachMode("quorate", root, "tls plain plain tls tls tls refused"),
    ...inEachMode("quorate", stranger, "plain plain plain plain refused refused refused"),
    ...inEachMode("quorate", "host=localhost", "tls plain plain tls tls tls tls", trusting),
    ["quorate", "sslmode=require", "refused", suspicious],
    ["quorate", `sslmode=require&${root}`, "tls", suspicious],
    ["quorate", `sslmode=verify-ca&sslrootcert=${files.passwords}`, "refused"],
    ["quorate", `sslmode=verify-ca&${root}&sslcrl=${files.emptyCrl}`, "tls"],
    ["quorate", `sslmode=verify-ca&${root}&sslcrl=${files.revokingCrl}`, "refused"],
    ["quorate", "sslmode=require", "refused", revoking],
    ["quorate", `ssl=true&host=localhost&${root}`, "tls"],
    ["unencrypted", "ssl=true", "refused"],
    ["quorate", "sslmode=require&sslmode=disable", "plain"],
    ["quorate", "sslmode=require&ssl_min_protocol_version=TLSv1.3", "tls"],
    ["quorate", "sslmode=require&ssl_max_protocol_version=TLSv1.2", "tls"],
    ["quorate", "sslmode=require&ssl_min_protocol_version=TLSv1&ssl_max_protocol_version=TLSv1.1", "refused"],
    ["quorate", "connect_timeout=30&application_name=mine&gssencmode=disable&options=-c%20work_mem%3D8MB", "tls"],

    ["quorate", "", "plain", { PGSSLMODE: "disable" }],
    ["quorate", "", "tls", { PGSSLMODE: "require" }],
    ["quorate", "", "refused", { PGSSLMODE: "verify-ca" }],
    ["quorate", "", "tls", { PGSSLMODE: "verify-ca", PGSSLROOTCERT: certificate }],
    ["quorate", "sslmode=disable", "plain", { PGSSLMODE: "require" }],
    ["quorate", "", "refused", { PGSSLMODE: "requrie" }],

    ["holder", "", "refused"],
    ["holder", holder, "tls"],
    ["holder", "", "tls", identified],
    ["holder", "", "tls", { PGSSLCERT: files.cert, PGSSLKEY: files.key }],
    ["holder", `sslcert=${files.cert}`, "refused"],
    ["holder", `sslcert=${files.cert}&sslkey=${files.openKey}`, "refused"],
    ["holder", `sslcert=${files.cert}&sslkey=${files.lockedKey}&sslpassword=phrase`, "tls"],
    ["holder", `sslcert=${files.cert}&sslkey=${files.lockedKey}&sslpassword=wrong`, "refused"],

    ["scram", "", "refused"],
    ["scram", "password=wrong", "refused"],
    ["scram:a+b%3Ac", "", "tls"],
    ["scram", "", "tls", { PGPASSWORD: "a+b:c" }],
    ["scram", "", "tls", newHome({ ".pgpass": files.passwords })],
    ["scram", "", "tls", { PGPASSFILE: files.passwords }],
    ["scram", `passfile=${files.openPasswords}`, "refused"],
    ["clear", password, "tls"],

    ...inEachMode("scram", `${password}&channel_binding=require`, "tls refused refused tls tls refused refused"),
    ["scram", `${password}&channel_binding=disable`, "tls"],
    ["scram", `${password}&channel_binding=prefer&sslmode=disable`, "plain"],
    ["clear", `${password}&channel_binding=require`, "refused"],
    ["quorate", "sslmode=require&channel_binding=require", "refused"],
    ["quorate", "", "refused", { PGCHANNELBINDING: "require" }],
    ["holder", `${holder}&channel_binding=require`, "refused"],

    ...["sslmode=requrie", "sslmod=require", "sslmode", "ssl=1", "channel_binding=yes"].map(
      (options): Case => ["quorate", options, "refused"],
    ),
  ]);

  // Released URLs that verified the server against Node.js's authorities still connect, and still verify.
  const authorities = getCACertificates();
  for (const options of ["ssl=true", "sslmode=verify-full"]) {
    const url = toUrl("quorate", `host=localhost&${options}`);
    assert.equal(await askQuorate(url, nobody), "refused", options);
    setDefaultCACertificates([readFileSync(certificate, "utf8")]);
    const outcome = await askQuorate(url, nobody).finally(() => setDefaultCACertificates(authorities));
    assert.equal(outcome, "tls", options);
  }

  // `worker install` saves such a URL, since a service doesn't have the shell's variables.
  const shell = { PGPASSWORD: "a+b:c", PGSSLMODE: "disable", PGSSLROOTCERT: relative(".", certificate) };
  const saved = await withEnvironment(shell, async () => embedVariables(toUrl("scram", "sslmode=verify-ca")));
  assert.deepEqual(saved.variables, ["PGPASSWORD", "PGSSLROOTCERT"]);
  assert.equal(new URL(saved.url).searchParams.get("sslrootcert"), certificate);
  await compare([["scram", new URL(saved.url).search.slice(1), "tls"]]);

  // psql refuses the options of Prisma and Supabase.
  for (const [options, expected] of Object.entries({
    "schema=public&pgbouncer=true&connection_limit=1&pool_timeout=0&connect_timeout=0&statement_cache_size=0": "tls",
    "sslmode=require&supa=base-pooler.x&workaround=supabase-pooler.vercel": "tls",
    "schema=staging": "refused",
    "sslidentity=client.p12": "refused",
    "sslaccept=accept_invalid_certs": "tls",
    "sslaccept=accept_invalid_certs&sslmode=verify-full": "refused",
    "sslaccept=strcit": "refused",
    "sslaccept=strict&sslmode=disable": "refused",
    "sslaccept=strict&sslmode=require&host=localhost": "refused",
    [`sslaccept=strict&sslcert=${certificate}`]: "refused",
    [`sslaccept=strict&sslcert=${files.cert}&host=localhost`]: "refused",
    [`sslaccept=strict&sslcert=${certificate}&host=localhost`]: "tls",
  }))
    assert.equal(await askQuorate(toUrl("quorate", options), nobody), expected, options);

  // psql would go on here.
  for (const options of ["sslmode=require&sslrootcert=/missing", "sslcert=/missing", "sslsni=0", "hostaddr=127.0.0.1"])
    assert.equal(await askQuorate(toUrl("quorate", options), nobody), "refused", options);
  assert.equal(await askQuorate(postgres.url, { ...nobody, PGREQUIREPEER: "postgres" }), "refused");

  // psql knows `system` from version 16 on. A process reads the system's certificates once.
  const program = `const { connectPostgres } = await import("@quorate/cluster/internal");
    for (const url of process.argv.slice(1))
      console.log(await connectPostgres(url).then((client) => client.end()).then(() => "tls", () => "refused"));`;
  const urls = ["host=localhost", "host=127.0.0.1", "host=localhost&sslmode=require"].map((options) =>
    toUrl("quorate", `sslrootcert=system&${options}`),
  );
  for (const [SSL_CERT_FILE, expected] of [
    [certificate, ["tls", "refused", "refused"]],
    [files.cert, ["refused", "refused", "refused"]],
  ] as const) {
    const env = { ...nobody, SSL_CERT_FILE };
    const { stdout } = await run(process.execPath, ["--input-type=module", "-e", program, ...urls], {
      env,
      cwd: import.meta.dirname,
    });
    assert.deepEqual(stdout.trim().split("\n"), expected);
    if (Number(/postgresql\/(\d+)/.exec(psql)?.[1]) >= 16)
      assert.deepEqual(await Promise.all(urls.map((url) => askPsql(url, env))), expected);
  }

  const pool = await openPool(toUrl("scram", `${password}&channel_binding=require`), { lock_timeout: 1_234 });
  const { rows } = await pool.query(`SELECT (${OUTCOME}), current_setting('lock_timeout')`).finally(() => pool.end());
  assert.deepEqual(rows, [{ value: "tls", current_setting: "1234ms" }]);

  await reload("ssl = off", async () => (await askPsql(postgres.url, nobody)) === "plain");
  await compare(inEachMode("quorate", root, "plain plain plain plain refused refused refused"));
  await assert.rejects(connectPostgres(toUrl("quorate", "sslmod=require")), /the option sslmod isn't supported/);
});
