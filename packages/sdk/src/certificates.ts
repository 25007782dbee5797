// Certificates of results.

export { type HashedRules, hashRules } from "./programs/rules/hash-rules.ts";
export {
  type CheckCertificateOptions,
  type CheckedCertificate,
  checkCertificate,
} from "./verify/check-certificate.ts";
export { type Certificate, encodeCertificate, parseCertificate } from "./verify/parse/certificate.ts";
