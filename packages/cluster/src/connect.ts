import type { Client, ClientConfig, Pool, PoolConfig } from "pg";

/**
 * Connects to PostgreSQL with the TLS modes of `psql`, from the URL's `sslmode`. `prefer`, the default, encrypts if the
 * server can. `require` encrypts and believes any certificate, `verify-full` checks it.
 *
 * A connection that breaks between two queries throws nothing: the next query tells.
 *
 * @param url `postgres://…`
 * @param options Anything else that the client takes.
 * @throws The client's error, whose message may repeat parts of the URL.
 */
export async function connectPostgres(url: string, options: ClientConfig = {}): Promise<Client> {
  const { Client } = await import("pg");
  return await connectToFirst(
    url,
    (config) => new Client({ ...config, ...options }),
    (client) => client.connect(),
  );
}

/**
 * Opens connections as {@link connectPostgres} does, as many as are needed. One has worked when it returns.
 *
 * @param url `postgres://…`
 * @param options Anything else that the pool takes.
 */
export async function openPool(url: string, options: PoolConfig = {}): Promise<Pool> {
  const { Pool } = await import("pg");
  const make = (config: ClientConfig): Pool =>
    new Pool({ ...config, query_timeout: 30_000, ...options }).on("connect", (client) => client.on("error", () => {}));
  return await connectToFirst(url, make, (pool) => pool.query("SELECT 1"));
}

/** What each mode of `psql` tries, in this order. `no-verify` is the client's own name for `require`. */
const SSL_ATTEMPTS: ReadonlyMap<string, readonly string[]> = new Map([
  ["disable", ["disable"]],
  ["allow", ["disable", "require"]],
  ["prefer", ["require", "disable"]],
  ["require", ["require"]],
  ["no-verify", ["prefer"]],
  ["verify-ca", ["verify-ca"]],
  ["verify-full", ["verify-full"]],
]);

/** The URL once for each way of connecting that its mode allows. */
async function listConnectionUrls(url: string): Promise<readonly string[]> {
  const { Client } = await import("pg");
  const { searchParams: given, hostname } = new URL(url);
  // Whoever asks for TLS in another way, such as a certificate or PGSSLMODE, must not end up without it or its check.
  if (!given.has("sslmode") && (given.has("ssl") || new Client({ connectionString: url }).ssl)) return [url];
  const mode = given.getAll("sslmode").at(-1) || "prefer";
  const tries = SSL_ATTEMPTS.get(mode);
  if (tries === undefined)
    throw new Error("sslmode isn't valid. Use disable, allow, prefer, require, verify-ca or verify-full");
  const isSocket = /^(\/|%2f)/i.test(given.get("host") ?? hostname);
  // Of two parameters with one name the client takes the last.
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
      // The other way cures none but these: no TLS, a failed handshake, or a server that admits only the other way.
      if (!hasNoTls && !/^(ERR_SSL_|EPROTO)/.test(code) && !message.includes("pg_hba.conf")) throw error;
      if (!hasNoTls || failure === undefined) failure = error;
    }
  }
  throw failure;
}
