// Reads a connection URL and the PG* variables as libpq, the library behind `psql`, does. node-postgres gives several
// options another meaning and ignores the rest, so it never sees the URL.
import { homedir, userInfo } from "node:os";
import { join, resolve } from "node:path";
import { translateOptions } from "./foreign-options.ts";
import { settingError } from "./setting-error.ts";

const TLS_VERSIONS = ["TLSv1", "TLSv1.1", "TLSv1.2", "TLSv1.3"];
const SSL_MODES = ["disable", "allow", "prefer", "require", "verify-ca", "verify-full"];

/** An option's environment variable, and the values that are supported, if not all are. */
type Option = { readonly variable?: string; readonly values?: readonly string[] | "number" };

const OPTIONS: Readonly<Record<string, Option>> = {
  host: { variable: "PGHOST" },
  port: { variable: "PGPORT", values: "number" },
  dbname: { variable: "PGDATABASE" },
  user: { variable: "PGUSER" },
  password: { variable: "PGPASSWORD" },
  passfile: { variable: "PGPASSFILE" },
  options: { variable: "PGOPTIONS" },
  application_name: { variable: "PGAPPNAME" },
  fallback_application_name: {},
  connect_timeout: { variable: "PGCONNECT_TIMEOUT", values: "number" },
  keepalives: { values: ["0", "1"] },
  keepalives_idle: { values: "number" },
  channel_binding: { variable: "PGCHANNELBINDING", values: ["disable", "prefer", "require"] },
  sslmode: { variable: "PGSSLMODE", values: SSL_MODES },
  sslnegotiation: { variable: "PGSSLNEGOTIATION", values: ["postgres", "direct"] },
  sslrootcert: { variable: "PGSSLROOTCERT" },
  sslcrl: { variable: "PGSSLCRL" },
  sslcert: { variable: "PGSSLCERT" },
  sslkey: { variable: "PGSSLKEY" },
  sslpassword: {},
  sslcertmode: { variable: "PGSSLCERTMODE", values: ["disable", "allow"] },
  ssl_min_protocol_version: { variable: "PGSSLMINPROTOCOLVERSION", values: TLS_VERSIONS },
  ssl_max_protocol_version: { variable: "PGSSLMAXPROTOCOLVERSION", values: TLS_VERSIONS },
  // Only the values that describe what happens anyway.
  sslsni: { variable: "PGSSLSNI", values: ["1"] },
  sslcompression: { variable: "PGSSLCOMPRESSION", values: ["0"] },
  gssencmode: { variable: "PGGSSENCMODE", values: ["disable", "prefer"] },
  client_encoding: { variable: "PGCLIENTENCODING", values: ["UTF8", "utf8", "UTF-8", "utf-8"] },
  target_session_attrs: { variable: "PGTARGETSESSIONATTRS", values: ["any"] },
  load_balance_hosts: { variable: "PGLOADBALANCEHOSTS", values: ["disable"] },
  // node-postgres's own switch for libpq's meanings.
  uselibpqcompat: { values: ["true"] },
};

/** Variables that would make `psql` connect elsewhere, or check more. */
const UNSUPPORTED_VARIABLES = [
  "PGHOSTADDR",
  "PGSERVICE",
  "PGREQUIREAUTH",
  "PGREQUIREPEER",
  "PGREQUIRESSL",
  "PGSSLCRLDIR",
  "PGMINPROTOCOLVERSION",
];

// biome-ignore lint/plugin: the PG* variables belong to every PostgreSQL client, and node-postgres reads them anyway
const readVariable = (name: string): string | undefined => process.env[name] || undefined;

type Given = Record<string, string>;

/** A connection's options by their libpq names, with the defaults that don't depend on files. */
export type Settings = Readonly<Given & Record<"host" | "port" | "user" | "dbname" | "sslmode" | "passfile", string>>;

/** The URL wins over the environment. */
export function readSettings(url: string): Settings {
  const unsupported = UNSUPPORTED_VARIABLES.find(readVariable);
  if (unsupported !== undefined) throw settingError(`the variable ${unsupported} isn't supported`);
  const given = { ...readVariables(), ...readUrl(url) };
  // A saved URL may have node-postgres's name for `require`.
  if (given.sslmode === "no-verify") given.sslmode = "require";
  for (const [name, value] of Object.entries(given)) checkValue(name, value);
  const isSystem = given.sslrootcert === "system";
  const { sslmode = isSystem ? "verify-full" : "prefer" } = given;
  if (isSystem && sslmode !== "verify-full")
    throw settingError(`sslrootcert=system needs sslmode=verify-full, not ${sslmode}`);
  if (given.sslnegotiation === "direct" && SSL_MODES.indexOf(sslmode) < SSL_MODES.indexOf("require"))
    throw settingError(`sslnegotiation=direct needs sslmode=require or stricter, not ${sslmode}`);
  if (given.host?.includes(",")) throw settingError("a list of hosts isn't supported");
  const user = given.user || userInfo().username;
  return {
    ...given,
    host: given.host || "localhost",
    port: given.port || "5432",
    user,
    dbname: given.dbname || user,
    sslmode,
    passfile: given.passfile || getDefaultFile(".pgpass", "pgpass.conf"),
  };
}

/**
 * Writes the `PG*` variables that a connection would use into its URL, for a service that won't see them.
 *
 * @returns The URL, which may now have a password, and the names of those variables.
 * @throws An error for `databaseError`, if the URL has an unsupported option.
 */
export function embedVariables(url: string): { readonly url: string; readonly variables: readonly string[] } {
  const own = readUrl(url);
  const added = Object.entries(readVariables()).filter(([name]) => !(name in own));
  const pairs = added.map(([name, value]) => {
    const isFile = /^(passfile|ssl(rootcert|crl|cert|key))$/.test(name) && value !== "system";
    return `${name}=${encodeURIComponent(isFile ? resolve(value) : value)}`;
  });
  return {
    url: pairs.length === 0 ? url : `${url}${url.includes("?") ? "&" : "?"}${pairs.join("&")}`,
    variables: added.map(([name]) => OPTIONS[name]?.variable as string),
  };
}

/** Where libpq looks for a file that no option names. */
export function getDefaultFile(inHome: string, onWindows: string): string {
  return process.platform === "win32"
    ? join(readVariable("APPDATA") ?? homedir(), "postgresql", onWindows)
    : join(homedir(), inHome);
}

function readVariables(): Given {
  const found = Object.entries(OPTIONS).map(([name, { variable = "" }]) => [name, readVariable(variable)]);
  return Object.fromEntries(found.filter(([, value]) => value));
}

function readUrl(url: string): Given {
  const { username, password, hostname, port, pathname, search, hash } = new URL(url);
  if (hash !== "") throw settingError("the URL has a #, which must be written as %23");
  const parts = { user: username, password, host: hostname.replace(/^\[|\]$/g, ""), port, dbname: pathname.slice(1) };
  const given: Given = {};
  for (const [name, value] of Object.entries(parts)) if (value !== "") given[name] = decode(value);
  // Unlike in URLSearchParams, a plus sign isn't a space.
  for (const pair of search.slice(1).split("&").filter(Boolean)) {
    // psql reads this as `require`, but stored URLs rely on node-postgres's check of the certificate.
    if (pair === "ssl=true") {
      given.sslmode ??= "verify-full";
      continue;
    }
    const [, name, value] = /^([^=]*)=(.*)$/.exec(pair) ?? [];
    if (name === undefined || value === undefined) throw settingError("an option in the URL has no value");
    if (name === "ssl") throw settingError(`ssl isn't valid or supported as "${value}". Use ssl=true, or sslmode`);
    given[name] = decode(value);
  }

  const options = translateOptions(given);
  const unknown = Object.keys(options).find((name) => !Object.hasOwn(OPTIONS, name));
  if (unknown !== undefined) throw settingError(`the option ${unknown} isn't supported`);
  return options;
}

function decode(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    throw settingError("the URL has a %, which must be written as %25");
  }
}

function checkValue(name: string, value: string): void {
  const values = OPTIONS[name]?.values;
  if (values === undefined || (values === "number" ? /^\d+$/.test(value) : values.includes(value))) return;
  const allowed = values === "number" ? "a whole number" : values.join(", ").replace(/, (?!.*,)/, " or ");
  throw settingError(`${name} isn't valid or supported as "${value}". Use ${allowed}`);
}
