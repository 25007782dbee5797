import { createHash } from "node:crypto";
import { existsSync, mkdirSync, rmSync, statSync } from "node:fs";
import { mkdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { getChainTimeouts } from "@quorate/chain/internal";
import { FatalError, isQuorateError, RetryableError, waitForLock } from "@quorate/core/internal";
import { type FileLock, lockFile } from "@quorate/service/internal";
import type { Output } from "../output/output.ts";
import type { Network } from "./config.ts";

type LockOptions = { readonly signal: AbortSignal; readonly onWait: () => void; readonly timeoutMs?: number };

type LockContext = { readonly home: string; readonly signal: AbortSignal; readonly output: Pick<Output, "step"> };

const EARLIER_LOCK = "sending";

/** The least time that a command waits for another one in the same state folder. */
const TIMEOUT_MS = 300_000;

/** The kernel has no wait queue for these locks, so they're polled. */
const POLL_INTERVAL_MS = 200;

/** The lock's holder may be waiting for an approval and a payment, on any network of the state folder. */
export function getLockTimeoutMs(networks: readonly Pick<Network, "chainId" | "confirmations">[]): number {
  const receiptTimeouts = networks.map(
    ({ chainId, confirmations }) => getChainTimeouts(chainId, confirmations).receiptMs,
  );
  return Math.max(TIMEOUT_MS, 2 * Math.max(...receiptTimeouts));
}

/**
 * Runs code that sends transactions, one process per state folder at a time. Otherwise two processes could pick two
 * panels for one job, or use the same nonce. The lock is released however its process dies.
 *
 * @throws FatalError `FILE_UNUSABLE` if the folder isn't writable; RetryableError `STATE_BUSY` on timeout; the signal's
 *   reason
 */
export async function withStateLock<T>(home: string, options: LockOptions, body: () => Promise<T>): Promise<T> {
  const lock = await takeLock(home, "commands", options);
  try {
    return await body();
  } finally {
    lock.close();
  }
}

/** Keeps other commands from migrating the state folder at the same time. */
export async function withMigrationLock(context: LockContext, body: () => Promise<void>): Promise<void> {
  const lock = await takeLock(context.home, "migration", toOptions(context));
  await body().finally(() => lock.close());
}

/**
 * Keeps release 0.6.0 and earlier ones from sending, even in a running process: they don't see today's runs, and would pay
 * for them again. They lock a file before each payment, and can't once it's a directory.
 */
export async function lockOutEarlierReleases(context: LockContext): Promise<void> {
  const path = join(context.home, `${EARLIER_LOCK}.os.lock`);
  const isLockedOut = (): boolean => statSync(path, { throwIfNoEntry: false })?.isDirectory() === true;
  // A backup copies no empty directory.
  const note = join(path, "README");
  if (existsSync(note)) return;

  await withMigrationLock(context, async () => {
    while (!isLockedOut()) {
      // A payment that's under way ends first.
      const lock = await takeLock(context.home, EARLIER_LOCK, toOptions(context));
      // Windows can't delete a held file, and `close` leaves it where there's no flock program.
      if (process.platform !== "win32") rmSync(path, { force: true });
      lock.close({ remove: true });
      await mkdir(path).catch((error: NodeJS.ErrnoException) => {
        if (error.code !== "EEXIST") throw error;
      });
    }
    await writeFile(note, "This state folder needs Quorate 0.7.0 or later. Keep this directory.\n");
  });
}

function toOptions({ signal, output }: LockContext): LockOptions {
  return { signal, onWait: () => output.step("waiting for another command in this state folder") };
}

async function takeLock(home: string, name: string, options: LockOptions): Promise<FileLock> {
  const { signal, onWait, timeoutMs = TIMEOUT_MS } = options;
  mkdirSync(home, { recursive: true, mode: 0o700 });
  const deadline = performance.now() + timeoutMs;
  let isTold = false;

  const tryLock = (): FileLock | undefined => {
    try {
      return lockFile(join(home, name));
    } catch (error) {
      if (isQuorateError(error, "LOCK_UNAVAILABLE")) throw error;
      if (!isQuorateError(error, "ALREADY_RUNNING")) {
        throw new FatalError(
          "FILE_UNUSABLE",
          `Can't create a lock in ${home}, so nothing was sent. ` +
            "Check that the folder can be written and the disk is not full, or name another folder with --home.",
          { cause: error, details: { path: home } },
        );
      }
      if (performance.now() > deadline) {
        throw new RetryableError(
          "STATE_BUSY",
          `Another quorate command of ${home} has been sending for more than ${Math.round(timeoutMs / 1_000)} ` +
            "s. This one hasn't sent anything. Wait for the other to finish, or stop it.",
          { cause: error },
        );
      }
    }

    if (!isTold) onWait();
    isTold = true;
    return undefined;
  };

  return await waitForLock(tryLock, POLL_INTERVAL_MS, signal);
}

/**
 * Locks a results folder, given by its absolute path. Two concurrent runs would pay twice.
 *
 * @throws FatalError `ALREADY_RUNNING`
 */
export function lockFolder(home: string, kind: "maps" | "series", folder: string): FileLock {
  const locks = join(home, kind);
  mkdirSync(locks, { recursive: true, mode: 0o700 });
  return lockFile(join(locks, createHash("sha256").update(folder).digest("hex").slice(0, 16)));
}
