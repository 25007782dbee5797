import { FatalError, isQuorateError, type QuorateError, RetryableError } from "@quorate/core";
import * as z from "zod";
import { POOLED } from "./pooler.ts";
import { BAD_SETTING } from "./setting-error.ts";

/** The guide that errors link to. */
export const docsPath = "operate/cluster.md";

/** The schema of a PostgreSQL URL setting. */
export const postgresSetting: z.ZodType<string, string> = z
  .string()
  .refine(
    (url) => /^postgres(ql)?:\/\//.test(url) && URL.canParse(url),
    "write it like postgres://user@host:5432/database",
  );

/** Returns a PostgreSQL URL's server and database, without the credentials. */
export function databaseName(url: string): string {
  const { host, pathname } = new URL(url);
  return `${host}${pathname}`;
}

/** Errors that a retry can't fix, by PostgreSQL code or client message, with their remedies. */
const FATAL_ERRORS: readonly (readonly [RegExp, string])[] = [
  [/^28|SASL/, "Check the user and the password."],
  [/^3D/, "Check its name, or make it with createdb."],
  [/^42501/, "The user has to own the database."],
  [
    /not support SSL|ERR_SSL_|certificate|CERT|CRL/,
    "Check sslmode and sslrootcert in the URL, and the server's certificate. A root that sslcrl revokes isn't trusted.",
  ],
  [/^08P01 unsupported startup/, "That's a connection pooler. Use the database's direct address."],
];

/** Whether PostgreSQL can't be used until someone changes a setting. */
export function isRefusal(error: unknown): boolean {
  return isQuorateError(error, "DATABASE_REFUSED") || isQuorateError(error, "DATABASE_POOLED");
}

/** Converts a PostgreSQL client error into `DATABASE_UNREACHABLE`, `DATABASE_REFUSED` or `DATABASE_POOLED`. */
export function databaseError(url: string, cause: unknown): QuorateError {
  if (isQuorateError(cause)) return cause;
  const { code = "", message } = cause as { readonly code?: string; readonly message?: string };
  const [name, why] = [databaseName(url), message || code];
  if (code === POOLED)
    return new FatalError(
      "DATABASE_POOLED",
      `${name} is a connection pooler in transaction mode, such as PgBouncer. It shares sessions between clients, ` +
        "so locks and notifications don't work. Use the database's direct address, or a pooler in session mode.",
      { docsPath: `${docsPath}#connect` },
    );
  if (code === BAD_SETTING)
    return new FatalError("DATABASE_REFUSED", `Can't connect to PostgreSQL at ${name}: ${why}.`, {
      docsPath: `${docsPath}#connect`,
    });
  const [, advice] = FATAL_ERRORS.find(([sign]) => sign.test(`${code} ${message}`)) ?? [];
  if (advice !== undefined)
    return new FatalError("DATABASE_REFUSED", `PostgreSQL at ${name} refused: ${why}. ${advice}`, { docsPath });
  const hint =
    code === "57P01"
      ? "It was stopped, or another machine has taken over."
      : "Check that it's running and that this machine can reach it.";
  return new RetryableError("DATABASE_UNREACHABLE", `Can't use PostgreSQL at ${name}: ${why}. ${hint}`, { docsPath });
}
