import type { Package } from "@quorate/core";
import { programHashOf } from "@quorate/core/internal";
import { programOfHash } from "@quorate/programs";
import type { MarketClient } from "../../chain/clients/market-client.ts";
import { getBeacons } from "../../chain/draws/beacons.ts";
import { getDrawDigest, readCommitment } from "../../chain/draws/registry.ts";
import { requireAccount } from "../../chain/sending/send-call.ts";
import { listPreviousVersions } from "../../programs/previous-version.ts";
import { getSeedSettings } from "../../programs/seed-placeholders.ts";
import { toFixedDraw } from "../../programs/to-fixed-draw.ts";
import { type DrawSeedParameters, getDrawId } from "./draw-seed.ts";
import { findNotedProgram } from "./fix-draw.ts";

/**
 * Finds a draw that the account locked with a previous version of the program. Only that version can finish it.
 *
 * @param pkg The draw's dry run.
 * @returns The same dry run with that version, if there is such a draw.
 */
export async function findLockedPackage(
  client: MarketClient,
  pkg: Package,
  { name, label }: Pick<DrawSeedParameters, "name" | "label">,
): Promise<Package | undefined> {
  for (const previous of await listPreviousVersions(pkg))
    if (await isLockedAs(client, previous, { name, label })) return previous;
  return undefined;
}

/**
 * Finds a draw that the account locked with another list from the same table. Today's list would be refused under that
 * draw's name, and be drawn again without one.
 *
 * @param current The draw's dry run, and `others` the same with each other list.
 */
export async function findLockedList(
  client: MarketClient,
  current: Package,
  others: readonly Package[],
  draw: Pick<DrawSeedParameters, "name" | "label">,
): Promise<Package | undefined> {
  for (const pkg of others) {
    if (toFixedDraw(pkg, []).list === toFixedDraw(current, []).list) continue;
    if ((await isLockedAs(client, pkg, draw)) || (await findLockedPackage(client, pkg, draw))) return pkg;
  }
  return undefined;
}

/** Whether the account locked a draw with this list and program. */
async function isLockedAs(
  client: MarketClient,
  pkg: Package,
  { name, label }: Pick<DrawSeedParameters, "name" | "label">,
): Promise<boolean> {
  const draw = toFixedDraw(pkg, getSeedSettings(pkg));
  const noted = await findNotedProgram(client, { list: draw.list, name: label });
  if (noted !== undefined) return noted === draw.program;

  const id = getDrawId({ draw, name, label });
  const found = await readCommitment(client.public, requireAccount(client).address, id, client.agreement);
  const sources = ["block" as const, ...getBeacons(client.chainId).map((beacon) => beacon.name)];
  return sources.some((source) => getDrawDigest(draw, source) === found?.digest);
}

/**
 * Finds the older version of a ready program that a list was locked with.
 *
 * @returns `name@version`, if `program` names no version.
 */
export async function findLockedVersion(
  client: MarketClient,
  program: string,
  pkg: Package,
  { name, label }: Pick<DrawSeedParameters, "name" | "label">,
): Promise<string | undefined> {
  const draw = toFixedDraw(pkg, []);
  const previous = await findLockedPackage(client, pkg, { name, label });
  const hash = previous ? programHashOf(previous) : await findNotedProgram(client, { list: draw.list, name: label });

  const locked = hash === undefined || hash === draw.program ? undefined : programOfHash(hash);
  return locked?.name === program ? `${locked.name}@${locked.version}` : undefined;
}
