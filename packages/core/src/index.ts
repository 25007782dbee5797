export { deriveResultKey } from "./crypto/keys.ts";
export type { MarketDomain } from "./crypto/typed-data.ts";
export { FatalError, isQuorateError, QuorateError, RetryableError } from "./errors.ts";
export type { Logger } from "./logger.ts";
export { encodePackage, type Package } from "./packaging/package.ts";
export type { Request } from "./protocol/job.ts";
export { jobIdOf } from "./protocol/request.ts";
export { termsOf } from "./protocol/terms.ts";
