// For Quorate's own packages. Any release may change these.

export { toMagnitude } from "./amounts.ts";
export { DRAW_LATER, type DrawSource, drawNote, drawSource, type FixedDraw, readDrawSource } from "./draw-note.ts";
export { BALLOT_MARKS } from "./election.ts";
export * from "./index.ts";
export { readBltNames } from "./inputs.ts";
export { normalizeName } from "./names.ts";
export { getUnverifiedSeedSource, markTypedSeed, settingsOf, TYPED_SEED } from "./options.ts";
export type { ProgramColumn, ProgramOption } from "./program.ts";
export type { ReadySetting } from "./ready-description.ts";
export { getRewardTree } from "./reward-trees.ts";
export { type BeaconName, type DrawId, formatSeedSource, parseSeedSource, type SeedSource } from "./seed-source.ts";
export { getSettingName } from "./setting-aliases.ts";
export { findSettingWarnings } from "./setting-warnings.ts";
export { type ProgramLine, splitLines } from "./split-lines.ts";
export type { ProgramResult, ProgramSettings, ReadyProgramName } from "./types.ts";
