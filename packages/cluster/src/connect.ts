import type { Client, ClientConfig, Pool, PoolConfig } from "pg";

/**
 * Connects to PostgreSQL with the TLS modes of `psql`: `require` encrypts and believes any certificate, `verify-full` checks it.
 *
 * A connection that breaks between two queries throws nothing: the next query tells.
 *
 * @param url `postgres://…`
 * @param options Anything else that the client takes.
 * @throws The client's error, whose message may repeat parts of the URL.
 */
export async function connectPostgres(url: string, options: ClientConfig = {}): Promise<Client> {
  const { Client } = await import("pg");
  return await firstThatWorks(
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
  return await firstThatWorks(url, make, (pool) => pool.query("SELECT 1"));
}

async function firstThatWorks<T extends { on(event: "error", listener: () => void): unknown; end(): Promise<void> }>(
  url: string,
  make: (config: ClientConfig) => T,
  attempt: (made: T) => Promise<unknown>,
): Promise<T> {
  const mode = new URL(url).searchParams.get("sslmode") ?? "";
  const made = make({
    connectionTimeoutMillis: 15_000,
    keepAlive: true,
    connectionString: /^(prefer|require|verify-ca)$/.test(mode) ? `${url}&uselibpqcompat=true` : url,
  });
  made.on("error", () => {});
  try {
    await attempt(made);
    return made;
  } catch (error) {
    await made.end().catch(() => {});
    if (mode !== "prefer" || !/not support SSL/.test((error as Error).message)) throw error;
    return firstThatWorks(url.replace("sslmode=prefer", "sslmode=disable"), make, attempt);
  }
}
