import { chart } from "./descriptions/chart.ts";
import { compare } from "./descriptions/compare.ts";
import { draw, drawWithPurchases, weightedDraw } from "./descriptions/draw.ts";
import { holderRewards } from "./descriptions/holder-rewards.ts";
import { priceIndex } from "./descriptions/price-index.ts";
import { quadraticFunding } from "./descriptions/quadratic-funding.ts";
import { retroFunding, retroFundingWithQuorum } from "./descriptions/retro-funding.ts";
import { rewardRoot, rewardRootWithPrevious, rewardRootWithTrees } from "./descriptions/reward-root.ts";
import { settlement } from "./descriptions/settlement.ts";
import { withTotalLine } from "./descriptions/shared.ts";
import { statistics } from "./descriptions/statistics.ts";
import { stv, stvWithBlt, stvWithCandidates } from "./descriptions/stv.ts";
import { tender } from "./descriptions/tender.ts";
import { totals, totalsWithDurations } from "./descriptions/totals.ts";
import { files } from "./generated/files.ts";
import { MAX_LINES } from "./max-lines.ts";
import type { Program } from "./program.ts";
import type { ReadyDescription } from "./ready-description.ts";
import { needsMoreTrees } from "./reward-trees.ts";

const descriptions: readonly ReadyDescription[] = [
  draw,
  weightedDraw,
  { ...weightedDraw, version: "1.2" },
  drawWithPurchases,
  stv,
  stvWithBlt,
  stvWithCandidates,
  quadraticFunding,
  withTotalLine(quadraticFunding),
  retroFunding,
  retroFundingWithQuorum,
  rewardRoot,
  rewardRootWithPrevious,
  { ...rewardRootWithPrevious, version: "1.2" },
  rewardRootWithTrees,
  holderRewards,
  tender,
  withTotalLine(tender),
  settlement,
  withTotalLine(settlement),
  priceIndex,
  withTotalLine(priceIndex),
  totals,
  withTotalLine(totals),
  { ...withTotalLine(totals), version: "1.2" },
  totalsWithDurations,
  compare,
  withTotalLine(compare),
  statistics,
  withTotalLine(statistics),
  chart,
  withTotalLine(chart),
];

/** Every published version; of one program, the newest comes last. */
export const programs: readonly Program[] = descriptions.map((description) => {
  const { name, version } = description;
  const file = files[`${name}@${version}`];
  if (file === undefined) throw new Error(`${name}@${version} has no file`);

  const maxLines = MAX_LINES[`${name}@${version}`];
  const program = { ...description, sha256: file.sha256, source: async () => (await file.load()).source };
  return maxLines === undefined ? program : { ...program, maxLines };
});

/** The version of each program that its name alone means: what lists show. */
export const newestPrograms: readonly Program[] = programs.filter((program) => findProgram(program.name) === program);

/**
 * Finds a ready program by name: `draw` for the newest version, or `draw@1.0` for a specific one.
 *
 * @param settings `reward-root` means 1.2 unless they need 1.3, because a contract may have agreed on its package.
 */
export function findProgram(text: string, settings?: Readonly<Record<string, string>>): Program | undefined {
  const isChosen = ({ name, version }: Program): boolean =>
    name !== "reward-root" || version !== "1.3" || needsMoreTrees(settings);
  return programs.findLast(
    (program) => text === `${program.name}@${program.version}` || (text === program.name && isChosen(program)),
  );
}

/** Finds a ready program by its file's SHA-256 in hex, with or without `0x`. */
export function programOfHash(sha256: string): Program | undefined {
  const hash = sha256.toLowerCase().replace(/^0x/, "");
  return programs.find((program) => program.sha256 === hash);
}
