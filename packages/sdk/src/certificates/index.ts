// For Quorate's own packages. Any release may change these.

export * from "../certificates.ts";
export type { AnnouncedDraw } from "../rules/hash-rules.ts";
export { certificateLinkPart, MAX_CERTIFICATE_TITLE, parseCertificateTitle } from "./certificate.ts";
export { type IdentifiedProgram, identifyProgram, type ProgramFile } from "./identify-program.ts";
export { isLauncher } from "./interpreters.ts";
export type { CertificateProvider, Settlement } from "./read-settlement.ts";
