// A backend shares its DATABASE_URL with its ORM, so the URL may have options of Prisma or Supabase.
import { settingError } from "./setting-error.ts";

/** They tune Prisma's own connections, or label Supabase's pooler. None affects security, or where data lives. */
const IGNORED = [
  "connection_limit",
  "max_connection_lifetime",
  "max_idle_connection_lifetime",
  "pgbouncer",
  "pool",
  "pool_timeout",
  "single_use_connections",
  "socket_timeout",
  "statement_cache_size",
  "supa",
  "workaround",
];

/** Drops such options, or replaces them with libpq's. It refuses those that it can't honor. */
export function translateOptions(given: Record<string, string>): Record<string, string> {
  const { schema = "public", sslidentity, sslaccept, ...options } = given;
  for (const name of IGNORED) delete options[name];

  if (schema !== "public") {
    throw settingError(
      `schema=${schema} isn't supported. Quorate has its own schemas, which everyone in this database shares. ` +
        "Give it the URL without that option, or a database of its own",
    );
  }
  if (sslidentity !== undefined)
    throw settingError("sslidentity isn't supported. Convert its file to PEM, and use sslcert and sslkey");

  if (sslaccept === undefined) return options;
  if (sslaccept !== "strict" && sslaccept !== "accept_invalid_certs")
    throw settingError(`sslaccept isn't valid as "${sslaccept}". Use strict or accept_invalid_certs`);
  if (sslaccept === "strict" && options.sslmode === "disable")
    throw settingError("sslaccept=strict needs TLS, which sslmode=disable turns off");
  if (sslaccept === "strict") options.sslmode = "verify-full";

  // Prisma's sslcert is the server's root certificate, whereas libpq's is the client's own and comes with a key.
  const { sslcert, ...others } = options;
  return sslcert === undefined || options.sslkey !== undefined ? options : { sslrootcert: sslcert, ...others };
}
