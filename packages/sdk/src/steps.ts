// A job's individual steps.

export { makePackage, type PreparedPackage } from "./programs/make-package.ts";
export { createRequester, type Requester, type RequesterOptions } from "./requester/create-requester.ts";
export { browserKeyStore } from "./requester/storage/browser-key-store.ts";
export { deriveRequesterSecrets } from "./requester/storage/derive-job-keys.ts";
export type { RequesterKeyStore } from "./requester/storage/key-store.ts";
export { readJobs } from "./requester/tracking/read-jobs.ts";
export { buildHistory, type TrustedHistory } from "./trust/history.ts";
export { parseTrustPolicy, type TrustPolicy } from "./trust/policy.ts";
export { type Selection, selectOffers } from "./trust/select-offers.ts";
