export { type BuildInputsParameters, type BuiltInputs, buildInputs } from "./inputs.ts";
export { leafOf, type RecordData } from "./record.ts";
export { generateRecoveryKey, recoverSubjectSecret } from "./recovery-key.ts";
export { deriveSubjectSecret } from "./subject.ts";
export { createTree, type RecordTree } from "./tree.ts";
