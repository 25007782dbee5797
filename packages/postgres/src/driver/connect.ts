import type { ConnectionOptions } from "node:tls";
import type { Client, ClientConfig, Pool, PoolConfig } from "pg";
import type { PostgresClient } from "./client.ts";
import { readTlsOptions } from "./files.ts";
import { assertOwnSession } from "./pooler.ts";
import { BAD_SETTING } from "./setting-error.ts";
import { readSettings, type Settings } from "./settings.ts";

/** Whether each attempt of an `sslmode` is encrypted. The other modes make one, with TLS. */
const ATTEMPTS: Readonly<Record<string, readonly boolean[]>> = {
  disable: [false],
  allow: [false, true],
  prefer: [true, false],
};

/** Poolers refuse these at startup, so they're set afterward. */
const SERVER_TIMEOUTS = ["statement_timeout", "lock_timeout", "idle_in_transaction_session_timeout"] as const;
type ServerTimeout = (typeof SERVER_TIMEOUTS)[number];

/**
 * Connects to PostgreSQL. The URL's options, the `PG*` variables and the files in `~/.postgresql` mean what they mean
 * to `psql`, and unsupported ones are refused.
 *
 * If the connection breaks while idle, the next query throws.
 *
 * @throws The client's error, whose message may contain parts of the URL. `databaseError` makes it readable.
 */
export async function connectPostgres(url: string, options: ClientConfig = {}): Promise<Client> {
  return await connect(readSettings(url), options);
}

/** Like {@link connectPostgres}, for locks and notifications: it refuses a pooler in transaction mode. */
export async function connectSession(url: string, options: ClientConfig = {}, signal?: AbortSignal): Promise<Client> {
  const settings = readSettings(url);
  const startup = omitServerTimeouts(options);
  const client = await connect(settings, startup, signal);
  try {
    await assertOwnSession(client, () => connect(settings, startup, signal));
    await setServerTimeouts(client, options);
    return client;
  } catch (error) {
    await client.end();
    throw error;
  }
}

/**
 * Opens a pool that connects like {@link connectSession}. It resolves after the first successful connection. Its `end`
 * drops the connections that are still busy after a second.
 *
 * @param signal Drops all connections.
 */
export async function openPool(url: string, options: PoolConfig = {}, signal?: AbortSignal): Promise<Pool> {
  const own = { query_timeout: 30_000, ...options };
  return await createPool(url, await connectSession(url, own, signal), own, signal);
}

/** Like {@link openPool}, for statements that need no session, so it also works behind a pooler in transaction mode. */
export async function openStatementPool(url: string, options: Omit<PoolConfig, ServerTimeout>): Promise<Pool> {
  return await createPool(url, await connectPostgres(url, options), options);
}

/** @param first Shows whether the server takes TLS. It's closed. */
async function createPool(url: string, first: Client, own: PoolConfig, signal?: AbortSignal): Promise<Pool> {
  const [{ Pool }, { GOODBYE_MS, PostgresClient, toClientConfig }] = await Promise.all([
    import("pg"),
    import("./client.ts"),
  ]);
  const settings = readSettings(url);
  await first.end();
  let ssl = first.ssl as ConnectionOptions | false;
  const clients = new Set<PostgresClient>();
  class PooledClient extends PostgresClient {
    constructor() {
      try {
        ssl &&= readTlsOptions(settings);
      } catch {
        // Certificates are being renewed. The last ones may still work.
      }
      super(toClientConfig(settings, ssl, omitServerTimeouts(own)), settings);
      clients.add(this.once("end", () => clients.delete(this)));
      dropOnAbort(this, signal);
    }
  }
  const pool = new Pool({
    connectionTimeoutMillis: 15_000,
    ...own,
    Client: PooledClient,
    async onConnect(client) {
      await setServerTimeouts(client, own);
      await own.onConnect?.(client);
    },
  });
  const end = pool.end.bind(pool);
  pool.end = () => {
    const timer = setTimeout(() => {
      for (const client of clients) client.drop();
    }, GOODBYE_MS);
    return end().finally(() => clearTimeout(timer));
  };
  // graphile-worker warns of a pool without both listeners.
  return pool.on("error", () => {}).on("connect", (client) => client.on("error", () => {}));
}

async function connect(settings: Settings, options: ClientConfig, signal?: AbortSignal): Promise<Client> {
  const { PostgresClient, toClientConfig } = await import("./client.ts");
  const attempts = settings.host.startsWith("/") ? [false] : (ATTEMPTS[settings.sslmode] ?? [true]);
  let failure: unknown;
  for (const isEncrypted of attempts) {
    signal?.throwIfAborted();
    const config = toClientConfig(settings, isEncrypted && readTlsOptions(settings), options);
    const client = new PostgresClient(config, settings);
    let isReached = false;
    client.connection.once("connect", () => {
      isReached = true;
    });
    dropOnAbort(client, signal);
    try {
      return await client.connect();
    } catch (error) {
      const { code, message } = error as NodeJS.ErrnoException;
      // The other mode only helps if the server answered.
      if (!isReached || code === BAD_SETTING || message === "timeout expired") throw error;
      // Report what failed in the mode that the server takes.
      if (
        failure === undefined ||
        !/not support SSL|pg_hba\.conf/.test(message) ||
        /not support SSL/.test(`${failure}`)
      )
        failure = error;
    }
  }
  throw failure;
}

function dropOnAbort(client: PostgresClient, signal: AbortSignal | undefined): void {
  const drop = (): void => client.drop();
  // A pool connects right after it has made a client.
  if (signal?.aborted) queueMicrotask(drop);
  signal?.addEventListener("abort", drop);
  client.once("end", () => signal?.removeEventListener("abort", drop));
}

function omitServerTimeouts(options: ClientConfig): ClientConfig {
  return { ...options, ...Object.fromEntries(SERVER_TIMEOUTS.map((name) => [name, undefined])) };
}

async function setServerTimeouts(client: Pick<Client, "query">, options: ClientConfig): Promise<void> {
  const statements = SERVER_TIMEOUTS.flatMap((name) => (options[name] ? `SET ${name} = ${Number(options[name])}` : []));
  if (statements.length > 0) await client.query(statements.join("; "));
}
