// A job's individual steps.

export { createRequester, type Requester, type RequesterOptions } from "./jobs/steps/create-requester.ts";
export { browserKeyStore } from "./jobs/steps/storage/browser-key-store.ts";
export { deriveRequesterSecrets } from "./jobs/steps/storage/derive-job-keys.ts";
export type { RequesterKeyStore } from "./jobs/steps/storage/key-store.ts";
export { readJobs } from "./jobs/steps/tracking/read-jobs.ts";
export { buildHistory, type TrustedHistory } from "./market/trust/history.ts";
export { parseTrustPolicy, type TrustPolicy } from "./market/trust/policy.ts";
export { type Selection, selectOffers } from "./market/trust/select-offers.ts";
export { makePackage, type PreparedPackage } from "./programs/make-package.ts";
