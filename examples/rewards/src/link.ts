import { publishRewardLink } from "quorate/sdk";
import { readText, writeTextAtomic } from "./files.ts";
import type { List } from "./lists.ts";
import { formatTime, type Payout } from "./project.ts";

/**
 * Puts a list on the members' link, and renews the link. It's the same link for every list.
 *
 * @returns What to tell the operator about it.
 */
export async function publishLink(payout: Payout, list: List | undefined): Promise<string> {
  const { quorate, distributor, operator, token, folder } = payout;
  const path = `${folder}/link.json`;
  const saved = readText(path);

  // Only the key that makes the link can add to it.
  const handOver = `To replace that key, edit "operator" in ${folder}/deployment.json`;
  if (saved === undefined && quorate.address !== operator)
    return `The members' link comes from the operator, ${operator}. ${handOver}.`;

  const { url, file, keptUntil, isListed } = await publishRewardLink(payout.jobs, {
    distributor,
    app: quorate.network.app,
    file: saved,
    list: list && { text: list.text, decimals: token.decimals },
  });
  writeTextAtomic(path, file);

  if (list !== undefined && !isListed)
    return `${list.path} isn't on the members' link yet. Only the operator who made the link can add it. ${handOver}, and delete ${path} for a new link.`;

  const kept =
    keptUntil === undefined ? "" : `\nThe market's servers keep it until ${formatTime(keptUntil)}. Each run renews it.`;
  return `Members' link: ${url}${kept}`;
}
