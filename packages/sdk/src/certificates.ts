// Certificates of results.

export type { CertificateAccepts } from "./certificates/accepts.ts";
export type { CertificateCaveat } from "./certificates/caveats.ts";
export {
  type Certificate,
  type CertificateShows,
  certificateLinkPart,
  encodeCertificate,
  MAX_CERTIFICATE_TITLE,
  parseCertificate,
  parseCertificateTitle,
  type ShownPackage,
} from "./certificates/certificate.ts";
export {
  type CertificateStep,
  type CheckCertificateOptions,
  type CheckedCertificate,
  checkCertificate,
} from "./certificates/check-certificate.ts";
export type { CertificateFact } from "./certificates/facts.ts";
export {
  type IdentifiedProgram,
  type IdentifyProgramOptions,
  identifyProgram,
  type ProgramAlteration,
  type ProgramFile,
} from "./certificates/identify-program.ts";
export type { CertificateProvider, Settlement } from "./certificates/read-settlement.ts";
export type { CertificateEvidence } from "./evidence/evidence.ts";
export type { CertifyOptions } from "./requester/results/certify-job.ts";
export { type AnnouncedDraw, type HashedRules, hashRules } from "./rules/hash-rules.ts";
