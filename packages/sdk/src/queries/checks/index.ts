// For Quorate's own packages. Any release may change these.

export { findApp } from "./find-app.ts";
export { finishCheck } from "./finish-check.ts";
export { fetchInvitation, type Invitation } from "./invitation.ts";
export { cancelCheck, eraseCheck, finishChecks, listChecks } from "./lifecycle.ts";
export { openNamedIdentity, sealNamedIdentity } from "./named-identity.ts";
export { receiveConsent } from "./receive-consent.ts";
export { toCheckKey } from "./record.ts";
export { type Reply, sendReply } from "./reply.ts";
export { completeRequest, sendAgreement } from "./respond.ts";
export { signBlindly } from "./sign-blindly.ts";
export { startCheck } from "./start-check.ts";
export {
  getTestRecord,
  getTestSecret,
  TEST_PERSON_NAMES,
  type TestPersonName,
  testCreditFile,
  testIncome,
  testPeople,
} from "./test-people.ts";
export type { CheckClient, LifecycleClient, StartCheckParameters, StartedCheck } from "./types.ts";
