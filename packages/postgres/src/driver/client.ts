// node-postgres's client, with libpq's settings, enforced channel binding, and an `end` that can't hang.
import type { ConnectionOptions } from "node:tls";
import { Client, type ClientConfig } from "pg";
import { readPassword } from "./files.ts";
import { settingError } from "./setting-error.ts";
import type { Settings } from "./settings.ts";

/** How long a goodbye may take before the connection is dropped. */
export const GOODBYE_MS = 1_000;

type Connected = (error: Error | null, client?: Client) => void;

/** Converts settings for node-postgres. Options that the user gave win over the program's. */
export function toClientConfig(settings: Settings, ssl: ConnectionOptions | false, own: ClientConfig): ClientConfig {
  const { connect_timeout: timeout, keepalives_idle: idle } = settings;
  return {
    ...own,
    host: settings.host,
    port: Number(settings.port),
    user: settings.user,
    database: settings.dbname,
    password() {
      const password = readPassword(settings);
      if (password) return password;
      throw Object.assign(new Error("it wants a password"), { code: "28P01" });
    },
    options: [own.options, settings.options].filter(Boolean).join(" "),
    application_name: settings.application_name ?? settings.fallback_application_name ?? own.application_name,
    connectionTimeoutMillis: timeout === undefined ? (own.connectionTimeoutMillis ?? 15_000) : Number(timeout) * 1_000,
    keepAlive: settings.keepalives !== "0",
    keepAliveInitialDelayMillis: Number(idle ?? 0) * 1_000,
    ssl,
    sslnegotiation: ssl && settings.sslnegotiation === "direct" ? "direct" : "postgres",
    enableChannelBinding: ssl !== false && settings.channel_binding !== "disable",
  } as ClientConfig;
}

export class PostgresClient extends Client {
  /** False until the server has proved what `channel_binding=require` asks for. */
  #isTrusted = true;

  constructor(config: ClientConfig, settings: Settings) {
    super(config);
    // If the connection breaks while idle, the next query throws.
    this.on("error", () => {});
    if (settings.channel_binding === "require") this.#requireBinding(Boolean(config.ssl));
  }

  override connect(): Promise<Client>;
  override connect(callback: Connected): void;
  override connect(callback?: Connected): Promise<Client> | undefined {
    const connecting = super.connect().then(() => {
      if (!this.#isTrusted) throw unboundError();
      return this;
    });
    connecting.catch(() => this.drop());
    if (callback === undefined) return connecting;
    connecting.then((client) => callback(null, client), callback);
    return undefined;
  }

  override end(): Promise<void>;
  override end(callback: (error: Error) => void): void;
  override end(callback?: (error: Error) => void): Promise<void> {
    const timer = setTimeout(() => this.drop(), GOODBYE_MS);
    return super.end().then(() => {
      clearTimeout(timer);
      (callback as (() => void) | undefined)?.();
    });
  }

  /** Closes the connection without a goodbye. Whatever waits for it fails. */
  drop(error?: Error): void {
    this.connection.stream.destroy(error);
  }

  /** node-postgres only prefers channel binding. These listeners run first, so that no password is sent without it. */
  #requireBinding(isEncrypted: boolean): void {
    const refuse = (): void => this.drop(unboundError());
    this.#isTrusted = false;
    this.connection
      .on("authenticationCleartextPassword", refuse)
      .on("authenticationMD5Password", refuse)
      .on("authenticationSASL", ({ mechanisms }: { readonly mechanisms: readonly string[] }) => {
        if (!isEncrypted || !mechanisms.includes("SCRAM-SHA-256-PLUS")) refuse();
      })
      // node-postgres verifies this message, and fails the connection if it's wrong or out of turn.
      .on("authenticationSASLFinal", () => {
        this.#isTrusted = true;
      });
  }
}

function unboundError(): Error {
  return settingError("channel_binding=require needs TLS and a SCRAM password, and the server didn't offer both");
}
