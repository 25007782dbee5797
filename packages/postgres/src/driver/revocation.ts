// Applies certificate revocation lists (CRLs) to root certificates, which include a server's self-signed one. OpenSSL
// 3.5.10 checks only the certificates below the root, and Node.js has no API to read a CRL.
//
// A CRL's signature isn't verified here: whoever can abuse a revoked root has the key that signs its CRLs.
import { X509Certificate } from "node:crypto";

/** The fields of a CRL (RFC 5280, section 5.1) that decide about a root certificate. */
export type Crl = {
  readonly issuer: string;
  readonly thisUpdateMs: number;
  readonly nextUpdateMs: number;
  readonly serialNumbers: ReadonlySet<string>;
};

type DerValue = { readonly tag: number; readonly content: Buffer };

const TAGS = { integer: 0x02, utcTime: 0x17, generalizedTime: 0x18, sequence: 0x30, version: 0xa0 } as const;
const CERTIFICATE_PEM = /-----BEGIN [\w ]*CERTIFICATE-----[^-]+-----END [\w ]*CERTIFICATE-----/g;

/** Parses one CRL in PEM format. Throws if it's malformed. */
export function parseCrl(pem: string): Crl {
  const [, base64 = ""] = /-----BEGIN X509 CRL-----([^-]+)/.exec(pem) ?? [];
  const fields = readSignedFields(Buffer.from(base64, "base64"), TAGS.integer);
  const [_algorithm, issuer, thisUpdate, ...optional] = fields;
  const nextUpdate = optional.find(({ tag }) => tag === TAGS.utcTime || tag === TAGS.generalizedTime);
  const revoked = optional.find(({ tag }) => tag === TAGS.sequence);
  const entries = revoked === undefined ? [] : readChildren(revoked);

  return {
    issuer: readName(issuer),
    thisUpdateMs: readTimeMs(thisUpdate),
    nextUpdateMs: nextUpdate === undefined ? Number.POSITIVE_INFINITY : readTimeMs(nextUpdate),
    serialNumbers: new Set(entries.map((entry) => getContent(readChildren(entry)[0]).toString("hex"))),
  };
}

/**
 * Returns the trusted certificates without the revoked roots. Checking the server's chain instead wouldn't do, because
 * a server with a stolen key can send a copy of the root with another serial number.
 */
export function removeRevokedRoots(bundle: string, crls: readonly Crl[]): string[] {
  return (bundle.match(CERTIFICATE_PEM) ?? []).filter((pem) => {
    const { serialNumber, issuer, subject } = parseCertificate(new X509Certificate(pem));
    const isRevoked = crls.some((crl) => crl.issuer === issuer && crl.serialNumbers.has(serialNumber));
    return !(isRevoked && issuer === subject);
  });
}

/** Whether a certificate's issuer has a CRL that's valid at this time. Without one, its status is unknown. */
export function hasCurrentCrl(certificate: X509Certificate, crls: readonly Crl[], nowMs: number): boolean {
  const { issuer } = parseCertificate(certificate);
  return crls.some((crl) => crl.issuer === issuer && crl.thisUpdateMs <= nowMs && nowMs < crl.nextUpdateMs);
}

function parseCertificate({ raw }: X509Certificate): Record<"serialNumber" | "issuer" | "subject", string> {
  const [serialNumber, _algorithm, issuer, _validity, subject] = readSignedFields(raw, TAGS.version);
  return {
    serialNumber: getContent(serialNumber).toString("hex"),
    issuer: readName(issuer),
    subject: readName(subject),
  };
}

/** Returns the signed fields of a certificate or CRL, without the optional version. */
function readSignedFields(der: Buffer, versionTag: number): DerValue[] {
  const [document] = readChildren({ tag: TAGS.sequence, content: der });
  const [signed] = readChildren(document);
  const fields = readChildren(signed);
  return fields[0]?.tag === versionTag ? fields.slice(1) : fields;
}

/** Returns a name in a form for comparison. Like OpenSSL, it ignores string types, case and extra spaces. */
function readName(name: DerValue | undefined): string {
  const attributes = readChildren(name).flatMap(readChildren).map(readChildren);
  return JSON.stringify(
    attributes.map(([type, value]) => {
      const text = getContent(value).toString().replaceAll("\0", "");
      return [getContent(type).toString("hex"), text.trim().replace(/\s+/g, " ").toLowerCase()];
    }),
  );
}

function readTimeMs(time: DerValue | undefined): number {
  const text = getContent(time).toString();
  const century = text < "50" ? "20" : "19";
  const full = time?.tag === TAGS.utcTime ? century + text : text;
  return Date.parse(full.replace(/^(\d{4})(\d\d)(\d\d)(\d\d)(\d\d)/, "$1-$2-$3T$4:$5:"));
}

function readChildren(parent: DerValue | undefined): DerValue[] {
  const bytes = getContent(parent);
  const children: DerValue[] = [];

  for (let offset = 0; offset < bytes.length; ) {
    // From 0x80 on, the byte after the tag says how many bytes the length has.
    const prefix = bytes.readUInt8(offset + 1);
    const lengthBytes = Math.max(0, prefix - 0x80);
    const length = prefix < 0x80 ? prefix : bytes.readUIntBE(offset + 2, lengthBytes);
    const start = offset + 2 + lengthBytes;
    if (start + length > bytes.length) throw new Error("a certificate or CRL is truncated");

    children.push({ tag: bytes.readUInt8(offset), content: bytes.subarray(start, start + length) });
    offset = start + length;
  }
  return children;
}

function getContent(value: DerValue | undefined): Buffer {
  if (value === undefined) throw new Error("a certificate or CRL is malformed");
  return value.content;
}
