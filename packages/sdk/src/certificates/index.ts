// Certificates of results.

export type { CertificateEvidence } from "../evidence/evidence.ts";
export type { CertifyOptions } from "../requester/results/certify-job.ts";
export { type AnnouncedDraw, type HashedRules, hashRules } from "../rules/hash-rules.ts";
export type { CertificateAccepts } from "./accepts.ts";
export type { CertificateCaveat } from "./caveats.ts";
export {
  type Certificate,
  type CertificateShows,
  certificateLinkPart,
  encodeCertificate,
  MAX_CERTIFICATE_TITLE,
  parseCertificate,
  parseCertificateTitle,
  type ShownPackage,
} from "./certificate.ts";
export {
  type CertificateStep,
  type CheckCertificateOptions,
  type CheckedCertificate,
  checkCertificate,
} from "./check-certificate.ts";
export type { CertificateFact } from "./facts.ts";
export {
  type IdentifiedProgram,
  type IdentifyProgramOptions,
  identifyProgram,
  type ProgramAlteration,
  type ProgramFile,
} from "./identify-program.ts";
export type { CertificateProvider, Settlement } from "./read-settlement.ts";
