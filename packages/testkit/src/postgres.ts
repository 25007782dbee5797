/** A real Postgres server on loopback, from Debian's packages. Used by tests only. */
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { appendFileSync, chmodSync, globSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir, userInfo } from "node:os";
import { join } from "node:path";
import { Client } from "pg";
import { until } from "./deadline.ts";
import { freePorts } from "./free-ports.ts";

/** A running server. */
export type Postgres = AsyncDisposable & {
  readonly url: string;
  /** File of its certificate, if it was started with TLS. */
  readonly certificate: string;
};

function programs(): string {
  const found = globSync("/usr/lib/postgresql/*/bin/initdb").sort().at(-1);
  if (found === undefined) throw new Error("Postgres is not installed: apt-get install -y postgresql");
  return join(found, "..");
}

/**
 * Starts a server with an empty database. It refuses to run as root, so the packages' user runs it.
 *
 * @param settings With `tls` it has a self-signed certificate for `localhost`.
 */
export async function startPostgres({ tls = false }: { readonly tls?: boolean } = {}): Promise<Postgres> {
  const bin = programs();
  const root = userInfo().uid === 0;
  const idOf = (option: string): number => Number(execFileSync("id", [option, "postgres"], { encoding: "utf8" }));
  const owner = root ? { uid: idOf("-u"), gid: idOf("-g") } : {};
  const dir = mkdtempSync(join(tmpdir(), "quorate-postgres-"));
  if (root) execFileSync("chown", ["postgres:postgres", dir]);
  chmodSync(dir, 0o700);
  const data = join(dir, "data");
  const options = { ...owner, cwd: dir, env: { PATH: process.env.PATH ?? "", LC_ALL: "C" } };
  execFileSync(
    join(bin, "initdb"),
    ["-D", data, "-U", "quorate", "--auth=trust", "--encoding=UTF8", "--no-sync", "--no-instructions"],
    { ...options, stdio: ["ignore", "ignore", "inherit"] },
  );
  const certificate = join(data, "server.crt");
  if (tls) {
    const request = "req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=localhost".split(" ");
    const files = ["-keyout", join(data, "server.key"), "-out", certificate];
    execFileSync("openssl", [...request, ...files], { ...options, stdio: "ignore" });
    appendFileSync(join(data, "postgresql.conf"), "ssl = on\n");
  }
  const port = await freePorts(1);
  const settings = ["fsync=off", "listen_addresses=127.0.0.1", `unix_socket_directories=${dir}`];
  const child = spawn(
    join(bin, "postgres"),
    ["-D", data, "-p", String(port), ...settings.flatMap((setting) => ["-c", setting])],
    { ...options, stdio: "ignore" },
  );
  const url = `postgres://quorate@127.0.0.1:${port}/postgres`;
  const ended = once(child, "exit");
  const stop = async (): Promise<void> => {
    child.kill("SIGINT");
    await ended;
    rmSync(dir, { recursive: true, force: true });
  };
  try {
    await until(
      async () => {
        if (child.exitCode !== null) throw new Error(`postgres ended with ${child.exitCode}`);
        const client = new Client({ connectionString: url });
        client.on("error", () => {});
        await client.connect();
        await client.end();
        return true;
      },
      { timeoutMs: 30_000, everyMs: 100, what: "Postgres" },
    );
  } catch (error) {
    await stop();
    throw error;
  }
  return { url, certificate, [Symbol.asyncDispose]: stop };
}
