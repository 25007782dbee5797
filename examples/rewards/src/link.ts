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
  const { quorate, distributor, token, folder } = payout;
  const path = `${folder}/link.json`;

  const { url, file, keptUntil, isListed } = await publishRewardLink(payout.jobs, {
    distributor,
    app: quorate.network.app,
    file: readText(path),
    list: list && { text: list.text, decimals: token.decimals },
  });
  writeTextAtomic(path, file);

  if (list !== undefined && !isListed)
    return `${list.path} isn't on the members' link yet. The operator's key adds it. If that key is lost, delete ${path} for a new link.`;

  const kept =
    keptUntil === undefined ? "" : `\nThe market's servers keep it until ${formatTime(keptUntil)}. Each run renews it.`;
  return `Members' link: ${url}${kept}`;
}
