// Verifies a ceremony before its keys are deployed.
import { existsSync } from "node:fs";
import { basename, dirname } from "node:path";
import { CIRCUITS } from "@quorate/receipt-check/internal/questions";
import { check } from "./actions.ts";
import { ceremonyError, getFinalPath, getPhase1Path } from "./folder.ts";
import type { CeremonyContext } from "./keys.ts";
import { hasPassed } from "./passed-checks.ts";
import { identifyPhase1 } from "./phase1.ts";
import { hasCompiledVerifiers } from "./publication.ts";

/**
 * Runs `ceremony check`, unless the same files have passed it in this state folder.
 *
 * @param published - The folder with the transcript.
 * @param ifImpossible - What to do if the files don't allow a check. A failed check always throws.
 * @throws FatalError `USAGE_CEREMONY`
 */
export async function verifyCeremony(
  context: CeremonyContext,
  published: string,
  ifImpossible: "refuse" | "warn",
): Promise<void> {
  const { home, output } = context;
  const obstacle = findObstacle(published);
  if (obstacle !== undefined) {
    if (ifImpossible === "refuse") throw ceremonyError(`The ceremony can't be verified. ${obstacle} Nothing was sent.`);
    return output.warn(`The ceremony wasn't verified, so its keys and contributors could be made up. ${obstacle}`);
  }

  const folder = dirname(published);
  if (!(await hasPassed(home, folder)))
    await check({ ...context, output: { ...output, warn: () => {}, result: () => {} } }, folder, {});
  output.step("the ceremony's keys follow from its contributions");
  if (!identifyPhase1(folder).isPublic)
    output.warn("The ceremony doesn't use the public phase 1 file. Whoever made its own may be able to forge answers.");
}

function findObstacle(published: string): string | undefined {
  const folder = dirname(published);
  const needed = [getPhase1Path(folder), ...CIRCUITS.map((circuit) => getFinalPath(folder, `${circuit}.zkey`))];
  if (basename(published) !== "final" || !needed.every((path) => existsSync(path)))
    return "A check needs its whole folder, with phase1.ptau and the proving keys in final.";
  if (hasCompiledVerifiers(folder))
    return "An earlier version closed it, so only a clone can check it, and only quorate network deploy takes it.";
  return undefined;
}
