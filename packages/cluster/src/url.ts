import { FatalError, type QuorateError, RetryableError } from "@quorate/core";
import * as z from "zod";

export const docsPath = "guides/cluster.md";

/** A setting that names a database. */
export const postgresSetting: z.ZodType<string, string> = z
  .string()
  .refine(
    (url) => /^postgres(ql)?:\/\//.test(url) && URL.canParse(url),
    "write it like postgres://user@host:5432/database",
  );

/**
 * Server and database of a URL, without user and password.
 *
 * @param url `postgres://…`
 */
export function databaseName(url: string): string {
  const { host, pathname } = new URL(url);
  return `${host}${pathname}`;
}

/** What waiting doesn't cure, by PostgreSQL's codes: a wrong user or password, no such database, no permission. */
const REFUSED = /^(28|3D|42501)/;

/**
 * What went wrong with a database, for people.
 *
 * @param url `postgres://…`
 * @param cause What the client threw.
 */
export function databaseError(url: string, cause: unknown): QuorateError {
  const { code = "", message } = cause as { readonly code?: string; readonly message?: string };
  const [name, why] = [databaseName(url), /^SASL/.test(message ?? "") ? "it wants a password" : message || code];
  if (REFUSED.test(code) || /^SASL/.test(message ?? ""))
    return new FatalError(
      "DATABASE_REFUSED",
      `PostgreSQL at ${name} refused: ${why}. Check the user and the password, and that the user owns the database.`,
      { docsPath },
    );
  return new RetryableError(
    "DATABASE_UNREACHABLE",
    `Can't use PostgreSQL at ${name}: ${why}. Check that it's running and that this machine can reach it.`,
    { docsPath },
  );
}
