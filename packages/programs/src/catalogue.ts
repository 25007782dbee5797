import { chart } from "./descriptions/chart.ts";
import { compare } from "./descriptions/compare.ts";
import { draw } from "./descriptions/draw.ts";
import { priceIndex } from "./descriptions/price-index.ts";
import { quadraticFunding } from "./descriptions/quadratic-funding.ts";
import { retroFunding } from "./descriptions/retro-funding.ts";
import { rewardRoot } from "./descriptions/reward-root.ts";
import { settlement } from "./descriptions/settlement.ts";
import { statistics } from "./descriptions/statistics.ts";
import { stv } from "./descriptions/stv.ts";
import { tender } from "./descriptions/tender.ts";
import { totals } from "./descriptions/totals.ts";
import { files } from "./generated/files.ts";
import type { Program, ProgramDescription } from "./program.ts";

const descriptions: readonly ProgramDescription[] = [
  draw,
  stv,
  quadraticFunding,
  retroFunding,
  rewardRoot,
  tender,
  settlement,
  priceIndex,
  totals,
  compare,
  statistics,
  chart,
];

/** Every published version; of one program, the newest comes last. */
export const programs: readonly Program[] = descriptions.map((description) => {
  const { name, version } = description;
  const file = files[`${name}@${version}`];
  if (file === undefined) throw new Error(`${name}@${version} has no file`);
  return { ...description, sha256: file.sha256, source: async () => (await file.load()).source };
});

/**
 * Finds a program by its name.
 *
 * @param text - `draw` for the newest version, `draw@1.0` for that one.
 */
export function findProgram(text: string): Program | undefined {
  return programs.findLast(({ name, version }) => text === name || text === `${name}@${version}`);
}

/**
 * Finds a program by its file.
 *
 * @param sha256 - Of the file, in hex; `0x` may stand before it.
 */
export function programOfHash(sha256: string): Program | undefined {
  const hash = sha256.toLowerCase().replace(/^0x/, "");
  return programs.find((program) => program.sha256 === hash);
}
