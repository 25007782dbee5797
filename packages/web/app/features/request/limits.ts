import { fuelFor, MAX_OUTPUT_BYTES, type Manifest } from "@quorate/core/internal";
import { runtimeOf } from "@quorate/runtimes/internal";
import { resolveLimits } from "@quorate/sdk/internal/jobs";
import { formatInteger, wholeNumber } from "../../lib/format.ts";
import type { DraftLimits } from "./draft.ts";

/** A message for each limit that is invalid. */
export type LimitProblems = { -readonly [Field in keyof DraftLimits]?: string };

const MIB = 1024 * 1024;
const MAX_MEMORY_MIB = 4_096;
const MAX_FUEL_MILLIONS = 9_007_199_254;
const MAX_WALL_TIME_S = 604_800;

/** Limits that suit most programs of a language, as they are typed. */
export function getDefaultLimits(program: string): DraftLimits {
  return formatLimits(resolveLimits({}, runtimeOf(program)));
}

/** Converts limits into the form's text. */
export function formatLimits({ fuel, memoryBytes, outputBytes, wallTimeMs }: Manifest["limits"]): DraftLimits {
  return {
    fuelMillions: String(fuel / 1_000_000),
    memoryMiB: String(memoryBytes / MIB),
    outputKiB: String(outputBytes / 1024),
    wallTimeS: String(wallTimeMs / 1_000),
  };
}

/** More time implies more work, so the compute limit follows the time limit. */
export function getLimitsForTime(wallTimeS: string): Partial<DraftLimits> {
  const seconds = wholeNumber(wallTimeS);
  return { wallTimeS, ...(seconds > 0 && { fuelMillions: String(Math.ceil(fuelFor(seconds * 1_000) / 1_000_000)) }) };
}

/** Converts the typed limits. The result is valid only if there are no problems. */
export function parseLimits(typed: DraftLimits): { limits: Manifest["limits"]; problems: LimitProblems } {
  const problems: LimitProblems = {};
  const parse = (field: keyof DraftLimits, max: number): number => {
    const value = wholeNumber(typed[field]);
    if (!(value >= 1 && value <= max)) problems[field] = `Enter a whole number from 1 to ${formatInteger(max)}.`;
    return value;
  };
  const limits = {
    fuel: parse("fuelMillions", MAX_FUEL_MILLIONS) * 1_000_000,
    memoryBytes: parse("memoryMiB", MAX_MEMORY_MIB) * MIB,
    outputBytes: parse("outputKiB", MAX_OUTPUT_BYTES / 1024) * 1024,
    wallTimeMs: parse("wallTimeS", MAX_WALL_TIME_S) * 1000,
  };
  return { limits, problems };
}
