// Certificates of results.

export { type Certificate, encodeCertificate, parseCertificate } from "./certificates/certificate.ts";
export {
  type CheckCertificateOptions,
  type CheckedCertificate,
  checkCertificate,
} from "./certificates/check-certificate.ts";
export { type HashedRules, hashRules } from "./rules/hash-rules.ts";
