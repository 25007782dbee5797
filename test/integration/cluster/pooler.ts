import { spawn } from "node:child_process";
import { once } from "node:events";
import { chmodSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { connectPostgres } from "@quorate/cluster/internal";
import { freePorts, until } from "@quorate/testkit";

/** Starts PgBouncer in front of a database. */
export async function startPooler(
  database: string,
  settings: string,
): Promise<AsyncDisposable & { readonly url: string }> {
  const url = new URL(database);
  const [folder, port] = [mkdtempSync(join(tmpdir(), "quorate-pooler-")), await freePorts(1)];
  const file = join(folder, "pgbouncer.ini");
  writeFileSync(
    file,
    `[databases]\n* = host=127.0.0.1 port=${url.port} user=${url.username}\n[pgbouncer]\nlisten_addr = 127.0.0.1\n` +
      `listen_port = ${port}\nunix_socket_dir =\nauth_type = any\n${settings}\n`,
  );
  // It refuses to run as root.
  const user = process.getuid?.() === 0 ? ["--user", "postgres"] : [];
  for (const path of [folder, file]) chmodSync(path, 0o755);
  const env = { PATH: `${process.env.PATH}:/usr/sbin` };
  const child = spawn("pgbouncer", [...user, file], { env, stdio: "ignore" });
  await once(child, "spawn");
  const ended = once(child, "exit");
  const stop = async (): Promise<void> => {
    child.kill("SIGKILL");
    await ended;
    rmSync(folder, { recursive: true });
  };
  url.port = String(port);
  const ping = async (): Promise<unknown> => {
    const client = await connectPostgres(url.href);
    return await client.query("SELECT 1").finally(() => client.end());
  };
  await until(ping, { what: "PgBouncer", timeoutMs: 30_000 }).catch(async (error) => {
    await stop();
    throw error;
  });
  return { url: url.href, [Symbol.asyncDispose]: stop };
}
