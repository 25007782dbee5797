export * from "./amounts.ts";
export * from "./block.ts";
export * from "./bytes.ts";
export * from "./canonical-json.ts";
export * from "./clock.ts";
export * from "./commitment.ts";
export * from "./content-hash.ts";
export * from "./date-input.ts";
export { isDiskFull } from "./disk-full.ts";
export * from "./errors.ts";
export * from "./facts.ts";
export * from "./failure.ts";
export { type FileRoot, MAX_LEAVES } from "./file-root.ts";
export {
  checkEncryptionKey,
  type EncryptionKeyPair,
  encryptionPublicKey,
  generateEncryptionKeyPair,
  KEY_WRAP_BYTES,
  type OpenSealedParameters,
  openSealed,
  type QuerySealContext,
  queryAad,
  type SealContext,
  type SealParameters,
  type SealPurpose,
  sealAad,
  sealTo,
} from "./hpke.ts";
export * from "./job.ts";
export type * from "./job-facts.ts";
export * from "./keys.ts";
export * from "./link-part.ts";
export * from "./logger.ts";
export * from "./manifest.ts";
export * from "./mutex.ts";
export * from "./number-input.ts";
export {
  decodePackage,
  encodePackage,
  MAX_FILES,
  MAX_MANIFEST_BYTES,
  MAX_PACKAGE_BYTES,
  ownFiles,
  type Package,
} from "./package.ts";
export * from "./package-cipher.ts";
export * from "./program-result.ts";
export * from "./provider-terms.ts";
export * from "./quote.ts";
export * from "./request.ts";
export * from "./sealed-note.ts";
export * from "./semaphore.ts";
export * from "./settings.ts";
export * from "./settlement.ts";
export * from "./shared-file.ts";
export * from "./shell-word.ts";
export * from "./signature-privacy.ts";
export * from "./signer.ts";
export * from "./standing.ts";
export * from "./status.ts";
export type { StructOf } from "./struct.ts";
export * from "./task-results.ts";
export * from "./terms.ts";
export * from "./text-input.ts";
export * from "./typed-data.ts";
export * from "./typed-digest.ts";
export * from "./waiting.ts";
export * from "./xeddsa.ts";
