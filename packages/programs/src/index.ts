export { findProgram, newestPrograms, programOfHash, programs } from "./catalog.ts";
export { createChoiceReader, drawTieOrder, splitNames, takesCandidates } from "./election.ts";
export { extraFiles, nativeFormat, totalLineAsData } from "./inputs.ts";
export { compareNames, nameKey } from "./names.ts";
export { argumentsOf, settingsProblem } from "./options.ts";
export type { Program, ProgramDescription } from "./program.ts";
export { getHolderReward, type Reward, rewardOf } from "./reward-proof.ts";
export { type ResultSummary, summarizeResult } from "./summaries.ts";
