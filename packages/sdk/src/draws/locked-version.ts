import type { Package } from "@quorate/core";
import type { MarketClient } from "../client.ts";
import { requireAccount } from "../internal/sending/send-call.ts";
import { toPreviousVersion } from "../jobs/previous-version.ts";
import { getSeedSettings } from "../load/seed-placeholders.ts";
import { getBeacons } from "./beacons.ts";
import { type DrawSeedParameters, getDrawId } from "./draw-seed.ts";
import { findNotedProgram } from "./fix-draw.ts";
import { getDrawDigest, readCommitment } from "./registry.ts";
import { toFixedDraw } from "./to-fixed-draw.ts";

/**
 * Finds a draw that the account locked before an update, with the program's previous version. Only that version can
 * finish it.
 *
 * @param pkg The draw's dry run.
 * @returns The same dry run with that version, if there is such a draw.
 */
export async function findLockedPackage(
  client: MarketClient,
  pkg: Package,
  { name, label }: Pick<DrawSeedParameters, "name" | "label">,
): Promise<Package | undefined> {
  const previous = await toPreviousVersion(pkg);
  if (previous === undefined) return undefined;

  const draw = toFixedDraw(previous, getSeedSettings(previous));
  const noted = await findNotedProgram(client, { list: draw.list, name: label });
  if (noted !== undefined) return noted === draw.program ? previous : undefined;

  const id = getDrawId({ draw, name, label });
  const found = await readCommitment(client.public, requireAccount(client).address, id, client.agreement);
  const sources = ["block" as const, ...getBeacons(client.chainId).map((beacon) => beacon.name)];
  return sources.some((source) => getDrawDigest(draw, source) === found?.digest) ? previous : undefined;
}
