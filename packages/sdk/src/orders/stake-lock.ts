import { FatalError, longestLock } from "@quorate/core/internal";
import { isVersion1 } from "./contract-version.ts";
import type { KeeperContext } from "./keeper.ts";

const HOUR = 3_600;
/** More than twice the default timeout of the longest provider list. */
const DEFAULT_MAX_LOCK_S = 7 * 24 * HOUR;

/**
 * Checks that nobody can keep the stake for longer than the keeper allows.
 *
 * @throws FatalError `ORDER_DECLINED`
 */
export async function requireShortLock(context: KeeperContext): Promise<void> {
  const { order, maxLockSeconds = DEFAULT_MAX_LOCK_S } = context;
  const { timeout, turn, revealWindow } = order.terms;
  const untilEnd = timeout + turn + revealWindow;
  if (untilEnd <= maxLockSeconds) return;

  // Version 1 only repays the stake when the order ends.
  const lock = (await isVersion1(context)) ? untilEnd : longestLock(order.terms);
  if (lock <= maxLockSeconds) return;

  throw new FatalError(
    "ORDER_DECLINED",
    `The order is left to other keepers: it could lock the stake for ${Math.ceil(lock / HOUR)} hours, and the limit ` +
      `is ${Math.floor(maxLockSeconds / HOUR)}.`,
    { docsPath: "operate/keeper.md#limits" },
  );
}
