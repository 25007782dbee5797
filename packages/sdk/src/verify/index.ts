// For Quorate's own packages. Any release may change these.

export * from "../certificates.ts";
export { type IdentifiedProgram, identifyProgram, type ProgramFile } from "../programs/identify/identify-program.ts";
export { isLauncher } from "../programs/identify/interpreters.ts";
export type { AnnouncedDraw } from "../programs/rules/hash-rules.ts";
export type { CertificateProvider, Settlement } from "./compare/settlement.ts";
export { certificateLinkPart, MAX_CERTIFICATE_TITLE, parseCertificateTitle } from "./parse/certificate.ts";
