export { encodeValue } from "@quorate/receipt-check/internal/questions";
export { type BuildInputsParameters, type BuiltInputs, buildInputs } from "./inputs.ts";
export { leafOf, type RecordData } from "./record.ts";
export { generateRecoveryKey, recoverSubjectSecret } from "./recovery-key.ts";
export { reviewConsent, signConsent } from "./review.ts";
export { deriveSubjectSecret, subjectFromSecret, subjectIdOf } from "./subject.ts";
export { createTree, type RecordTree } from "./tree.ts";
