export { findProgram, newestPrograms, programOfHash, programs } from "./catalog.ts";
export { DRAW_LATER, type DrawSource, drawNote, drawSource, type FixedDraw, readDrawSource } from "./draw-note.ts";
export { BALLOT_MARKS, createChoiceReader, drawTieOrder, splitNames, takesCandidates } from "./election.ts";
export { extraFiles, nativeFormat, readBltNames, totalLineAsData } from "./inputs.ts";
export { compareNames, nameKey, normalizeName } from "./names.ts";
export {
  argumentsOf,
  getUnverifiedSeedSource,
  markTypedSeed,
  numberFromElsewhere,
  settingsOf,
  settingsProblem,
  TYPED_SEED,
} from "./options.ts";
export type { Program, ProgramColumn, ProgramDescription, ProgramOption } from "./program.ts";
export type { ReadySetting } from "./ready-description.ts";
export { getHolderReward, type Reward, rewardOf } from "./reward-proof.ts";
export { getRewardTree } from "./reward-trees.ts";
export { type BeaconName, type DrawId, formatSeedSource, parseSeedSource, type SeedSource } from "./seed-source.ts";
export { getSettingName } from "./setting-aliases.ts";
export { findSettingWarnings } from "./setting-warnings.ts";
export { type ResultSummary, summarizeResult } from "./summaries.ts";
