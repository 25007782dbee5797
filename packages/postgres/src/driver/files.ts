// The files that libpq reads for a connection: certificates, keys and passwords.
import { X509Certificate } from "node:crypto";
import { existsSync, readFileSync, statSync } from "node:fs";
import { isIP } from "node:net";
import * as tls from "node:tls";
import { type Crl, hasCurrentCrl, parseCrl, removeRevokedRoots } from "./revocation.ts";
import { settingError } from "./setting-error.ts";
import { getDefaultFile, type Settings } from "./settings.ts";

type Trust = {
  readonly rejectUnauthorized: boolean;
  readonly ca?: string[] | undefined;
  readonly crl: string[] | undefined;
};

/** Returns the TLS options. As in libpq, the certificate is verified in every mode if there is a root certificate. */
export function readTlsOptions(settings: Settings): tls.ConnectionOptions {
  const { ssl_min_protocol_version: min = "TLSv1.2", ssl_max_protocol_version: max } = settings;
  const trust = readTrust(settings);
  const identity = readIdentity(settings);

  try {
    const crls = trust.crl?.map(parseCrl);
    const options: tls.ConnectionOptions = {
      ...trust,
      ...identity,
      // An empty list trusts nobody, while undefined trusts Node.js's authorities.
      ca: crls === undefined ? trust.ca : removeRevokedRoots((trust.ca ?? getAuthorities("default")).join("\n"), crls),
      minVersion: min as tls.SecureVersion,
      maxVersion: max as tls.SecureVersion | undefined,
      checkServerIdentity: (_, { raw }) => checkServer(new X509Certificate(raw), settings, crls),
    };
    return { ...options, secureContext: tls.createSecureContext(options) };
  } catch (error) {
    throw settingError(
      `sslrootcert, sslcert, sslkey, sslpassword or sslcrl can't be used (${(error as Error).message})`,
    );
  }
}

/** Returns the reason to refuse a certificate whose chain OpenSSL has accepted. */
function checkServer(
  certificate: X509Certificate,
  { host, sslmode }: Settings,
  crls: readonly Crl[] | undefined,
): Error | undefined {
  if (sslmode === "verify-full" && !isIssuedTo(certificate, host))
    return new Error(`the server's certificate isn't for ${host}`);
  if (crls === undefined || certificate.issuer !== certificate.subject) return undefined;

  try {
    if (hasCurrentCrl(certificate, crls, Date.now())) return undefined;
    return new Error("the CRL for the server's certificate is missing or out of date");
  } catch (cause) {
    // Node.js doesn't catch what this callback throws.
    return new Error("the server's certificate is malformed", { cause });
  }
}

function readTrust({ sslmode, sslrootcert, sslcrl }: Settings): Trust {
  if (sslrootcert === "system") {
    // Small containers have no store of their own.
    const ca = getAuthorities("system");
    return { rejectUnauthorized: true, ca: ca.length > 0 ? ca : undefined, crl: sslcrl ? readCrls(sslcrl) : undefined };
  }
  const root = findFile("sslrootcert", sslrootcert, "root.crt");
  if (root !== undefined) {
    const ca = readFile(root);
    if (!ca.includes("CERTIFICATE-----")) throw settingError(`${root} has no certificate in PEM format`);
    return { rejectUnauthorized: true, ca: [ca], crl: readCrls(sslcrl) };
  }
  // psql refuses `verify-full` without a root certificate, but stored URLs rely on Node.js's authorities.
  if (sslmode !== "verify-ca")
    return { rejectUnauthorized: sslmode === "verify-full", crl: sslcrl ? readCrls(sslcrl) : undefined };
  throw settingError(
    "sslmode=verify-ca needs a root certificate. Name its file with sslrootcert, or use sslmode=verify-full if a " +
      "public authority signed the server's certificate",
  );
}

/** Before 22.15, Node.js only lists its bundled authorities. */
function getAuthorities(type: "default" | "system"): string[] {
  const { getCACertificates } = tls as { getCACertificates?(type: string): string[] };
  return getCACertificates?.(type) ?? (type === "default" ? [...tls.rootCertificates] : []);
}

/** Node.js reads only the first list of a file. */
function readCrls(sslcrl: string | undefined): string[] | undefined {
  const file = findFile("sslcrl", sslcrl, "root.crl");
  return file === undefined ? undefined : readFile(file).split(/(?<=-----END X509 CRL-----)\s*(?=-----BEGIN)/);
}

function readIdentity({ sslcert, sslkey, sslpassword, sslcertmode }: Settings): tls.ConnectionOptions {
  const cert = sslcertmode === "disable" ? undefined : findFile("sslcert", sslcert, "postgresql.crt");
  if (cert === undefined) return {};
  const key = findFile("sslkey", sslkey, "postgresql.key");
  if (key === undefined)
    throw settingError(
      `the certificate ${cert} has no key. Name its file with sslkey. ` +
        "If it's the server's root certificate, as in Prisma, add sslaccept=strict",
    );
  const { mode, uid } = statSync(key);
  // Root may share a key with a group.
  if (process.platform !== "win32" && (mode & (uid === 0 ? 0o037 : 0o077)) !== 0)
    throw settingError(`others can read the key ${key}. Make it private with chmod 600`);
  return { cert: readFile(cert), key: readFile(key), passphrase: sslpassword };
}

/** libpq skips a named file that's missing, and then verifies less. Here that's an error. */
function findFile(option: string, named: string | undefined, standard: string): string | undefined {
  const file = named || getDefaultFile(`.postgresql/${standard}`, standard);
  if (existsSync(file)) return file;
  if (named) throw settingError(`${option} names ${named}, which doesn't exist`);
  return undefined;
}

function readFile(file: string): string {
  try {
    return readFileSync(file, "utf8");
  } catch (error) {
    throw settingError(`${file} can't be read (${(error as NodeJS.ErrnoException).code})`);
  }
}

/** libpq's rule. Unlike in browsers, an address may also stand where a name is expected. */
function isIssuedTo(certificate: X509Certificate, host: string): boolean {
  if (isIP(host) === 0) return certificate.checkHost(host, { partialWildcards: false }) !== undefined;
  const subject = certificate.subjectAltName?.includes("IP Address:") ? "never" : "always";
  return (certificate.checkIP(host) ?? certificate.checkHost(host, { subject, wildcards: false })) !== undefined;
}

/** Returns the given password, or the first matching one in the password file, which must be private. */
export function readPassword({ password, passfile, host, port, dbname, user }: Settings): string | undefined {
  if (password) return password;
  if (!existsSync(passfile)) return undefined;
  if (process.platform !== "win32" && (statSync(passfile).mode & 0o077) !== 0)
    throw settingError(`others can read the password file ${passfile}. Make it private with chmod 600`);
  const wanted = [host.startsWith("/") ? [host, "localhost"] : [host], [port], [dbname], [user]];
  const toText = (field = ""): string => field.replace(/\\(.)/g, "$1");
  for (const line of readFile(passfile).split(/\r?\n/)) {
    const fields = Array.from(line.matchAll(/(?:^|:)((?:\\.|[^:])*)/g), ([, field]) => field);
    const fits = wanted.every((names, index) => fields[index] === "*" || names.includes(toText(fields[index])));
    if (fits && fields.length > wanted.length) return toText(fields[4]);
  }
  return undefined;
}
