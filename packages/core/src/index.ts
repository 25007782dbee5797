export * from "./async/clock.ts";
export * from "./async/mutex.ts";
export * from "./async/semaphore.ts";
export * from "./async/server-health.ts";
export * from "./async/waiting.ts";
export * from "./bytes.ts";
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
} from "./crypto/hpke.ts";
export * from "./crypto/keys.ts";
export * from "./crypto/sealed-note.ts";
export * from "./crypto/signature-privacy.ts";
export * from "./crypto/signer.ts";
export type { StructOf } from "./crypto/struct.ts";
export * from "./crypto/typed-data.ts";
export * from "./crypto/typed-digest.ts";
export * from "./crypto/xeddsa.ts";
export * from "./errors.ts";
export { isDiskFull } from "./files/disk-full.ts";
export { findSpacedNamesInUse } from "./legacy/spaced-names.ts";
export * from "./logger.ts";
export * from "./packaging/block.ts";
export * from "./packaging/content-hash.ts";
export * from "./packaging/data-note.ts";
export * from "./packaging/failure.ts";
export { type FileRoot, MAX_LEAVES } from "./packaging/file-root.ts";
export * from "./packaging/manifest.ts";
export {
  decodePackage,
  encodePackage,
  MAX_FILES,
  MAX_MANIFEST_BYTES,
  MAX_PACKAGE_BYTES,
  ownFiles,
  type Package,
} from "./packaging/package.ts";
export * from "./packaging/package-cipher.ts";
export * from "./packaging/program-result.ts";
export * from "./packaging/shared-file.ts";
export { isSpacedFileName } from "./packaging/spaced-names.ts";
export * from "./packaging/task-results.ts";
export * from "./parsing/amounts.ts";
export * from "./parsing/canonical-json.ts";
export * from "./parsing/date-input.ts";
export * from "./parsing/link-part.ts";
export * from "./parsing/number-input.ts";
export * from "./parsing/settings.ts";
export * from "./parsing/shell-word.ts";
export { stripComments } from "./parsing/strip-comments.ts";
export * from "./parsing/text-input.ts";
export { installPolyfills } from "./polyfills.ts";
export * from "./protocol/commitment.ts";
export * from "./protocol/facts.ts";
export * from "./protocol/job.ts";
export type * from "./protocol/job-facts.ts";
export * from "./protocol/panel-rule.ts";
export * from "./protocol/provider-terms.ts";
export * from "./protocol/quote.ts";
export * from "./protocol/request.ts";
export * from "./protocol/settlement.ts";
export * from "./protocol/standing.ts";
export * from "./protocol/status.ts";
export * from "./protocol/terms.ts";
export type { Store } from "./store.ts";
export { withJson } from "./with-json.ts";
