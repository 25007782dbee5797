import type { Client, ClientConfig, Pool, PoolConfig } from "pg";

/**
 * Connects to PostgreSQL, honoring the URL's `sslmode` as `psql` does. The default, `prefer`, encrypts if the server
 * can. `require` encrypts without verifying the certificate, and `verify-full` verifies it.
 *
 * If the connection breaks while idle, the next query throws.
 *
 * @throws The client's error, whose message may contain parts of the URL.
 */
export async function connectPostgres(url: string, options: ClientConfig = {}): Promise<Client> {
  const { Client } = await import("pg");
  return await connectToFirst(
    url,
    (config) => new Client({ ...config, ...options }),
    (client) => client.connect(),
  );
}

/** Opens a pool that connects like {@link connectPostgres}. It resolves after the first successful connection. */
export async function openPool(url: string, options: PoolConfig = {}): Promise<Pool> {
  const { Pool } = await import("pg");
  const make = (config: ClientConfig): Pool =>
    new Pool({ ...config, query_timeout: 30_000, ...options }).on("connect", (client) => client.on("error", () => {}));
  return await connectToFirst(url, make, (pool) => pool.query("SELECT 1"));
}

/** What each `sslmode` tries, in order. `no-verify` is node-postgres's name for `require`. */
const SSL_ATTEMPTS: ReadonlyMap<string, readonly string[]> = new Map([
  ["disable", ["disable"]],
  ["allow", ["disable", "require"]],
  ["prefer", ["require", "disable"]],
  ["require", ["require"]],
  ["no-verify", ["prefer"]],
  ["verify-ca", ["verify-ca"]],
  ["verify-full", ["verify-full"]],
]);

/** Returns one URL for each connection attempt that the `sslmode` allows. */
async function listConnectionUrls(url: string): Promise<readonly string[]> {
  const { Client } = await import("pg");
  const { searchParams: given, hostname } = new URL(url);
  // If TLS is configured another way, such as with a certificate or PGSSLMODE, it must not be weakened.
  if (!given.has("sslmode") && (given.has("ssl") || new Client({ connectionString: url }).ssl)) return [url];
  const mode = given.getAll("sslmode").at(-1) || "prefer";
  const tries = SSL_ATTEMPTS.get(mode);
  if (tries === undefined)
    throw new Error("sslmode isn't valid. Use disable, allow, prefer, require, verify-ca or verify-full");
  const isSocket = /^(\/|%2f)/i.test(given.get("host") ?? hostname);
  // For duplicate parameters, the client uses the last.
  return (isSocket ? ["disable"] : tries).map(
    (one) => `${url}${url.includes("?") ? "&" : "?"}sslmode=${one}&uselibpqcompat=true`,
  );
}

async function connectToFirst<T extends { on(event: "error", listener: () => void): unknown; end(): Promise<void> }>(
  url: string,
  make: (config: ClientConfig) => T,
  attempt: (made: T) => Promise<unknown>,
): Promise<T> {
  let failure: unknown;
  for (const connectionString of await listConnectionUrls(url)) {
    const made = make({ connectionTimeoutMillis: 15_000, keepAlive: true, connectionString });
    made.on("error", () => {});
    try {
      await attempt(made);
      return made;
    } catch (error) {
      await made.end().catch(() => {});
      const { code = "", message } = error as NodeJS.ErrnoException;
      const hasNoTls = /not support SSL/.test(message);
      // The fallback only helps with missing TLS, a failed handshake, or a server that only allows the other mode.
      if (!hasNoTls && !/^(ERR_SSL_|EPROTO)/.test(code) && !message.includes("pg_hba.conf")) throw error;
      if (!hasNoTls || failure === undefined) failure = error;
    }
  }
  throw failure;
}
