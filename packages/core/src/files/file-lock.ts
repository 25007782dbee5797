// A lock that works on every supported Node. Libraries either detect a dead holder by a timeout, which lets two
// processes in when the first is only suspended, or are native addons, which a bundle can't carry. So this asks each
// kernel directly.
import { spawnSync } from "node:child_process";
import { closeSync, constants, fstatSync, openSync, readFileSync, rmSync, statSync } from "node:fs";
import { FatalError, isQuorateError } from "../errors.ts";
import { alreadyRunning, findSqlite, lockWithSqlite, notWritable } from "./sqlite-lock.ts";

/** A held lock. */
export type FileLock = {
  /** Releases the lock. With `remove`, also deletes its files, for a path that won't be locked again soon. */
  close(options?: { readonly remove?: boolean }): void;
};

/** Flags that make `open` take the lock, and its error when another process has it. `fs.constants` lacks both flags. */
const LOCKING_OPEN: Partial<Record<NodeJS.Platform, { readonly flags: number; readonly busy: string }>> = {
  darwin: { flags: 0x20 /* O_EXLOCK */ | constants.O_NONBLOCK, busy: "EAGAIN" },
  win32: { flags: 0x1000_0000 /* UV_FS_O_EXLOCK */, busy: "EBUSY" },
};

/** Where SQLite's exclusive lock starts in a file. */
const SQLITE_LOCK_OFFSET = 0x4000_0000;

/**
 * Takes an exclusive lock without waiting. The kernel releases it when the process ends for any reason, so it never
 * goes stale. It excludes other threads too, and needs no `node:sqlite`.
 *
 * Other processes may take only SQLite's lock for the same paths, so that one is taken too where Node has it. Without
 * it, Linux shows whether such a process holds it, but nothing keeps that process from taking it later.
 *
 * @param path File or directory to lock. The lock files are `<path>.os.lock` and `<path>.lock`.
 * @throws `ALREADY_RUNNING`, `STATE_NOT_WRITABLE`, `LOCK_UNAVAILABLE`.
 */
export function lockFile(path: string): FileLock {
  const file = `${path}.os.lock`;
  const sqlite = findSqlite();
  const sqliteLock = sqlite === undefined ? undefined : lockWithSqlite(sqlite, path);

  let fd: number | undefined;
  try {
    if (sqliteLock === undefined && isLockedBySqlite(`${path}.lock`)) throw alreadyRunning(path);
    fd = openLocked(path, file);
    // Minimal container images have no flock, and SQLite's lock is enough among their processes.
    if (fd === undefined && sqliteLock === undefined) throw unavailable(path, "the flock program wasn't found");
  } catch (error) {
    sqliteLock?.close();
    throw error;
  }

  let isHeld = true;
  return {
    close({ remove = false } = {}) {
      if (!isHeld) return;
      isHeld = false;

      // Deleting after the release could delete the next holder's file. Windows refuses to delete a held file, so it's
      // the reverse there.
      const isWindows = process.platform === "win32";
      // SQLite's lock alone doesn't notice that its file was deleted after opening, so its file has to stay.
      const files = remove && fd !== undefined ? [`${path}.lock-journal`, `${path}.lock`, file] : [];
      if (!isWindows) removeQuietly(files);
      if (fd !== undefined) closeSync(fd);
      sqliteLock?.close();
      if (isWindows) removeQuietly(files);
    },
  };
}

/**
 * Like {@link lockFile}, but returns undefined if the path is locked. The returned function unlocks it and deletes the
 * lock files.
 */
export function tryLock(path: string): (() => Promise<void>) | undefined {
  try {
    const lock = lockFile(path);
    return async () => lock.close({ remove: true });
  } catch (error) {
    if (isQuorateError(error, "ALREADY_RUNNING")) return undefined;
    throw error;
  }
}

/** Returns the descriptor that holds the lock, or undefined if this system has no `flock` program. */
function openLocked(path: string, file: string): number | undefined {
  const native = LOCKING_OPEN[process.platform];
  for (;;) {
    let fd: number;
    try {
      fd = openSync(file, constants.O_RDWR | constants.O_CREAT | (native?.flags ?? 0), 0o600);
    } catch (error) {
      const isBusy = native !== undefined && (error as NodeJS.ErrnoException).code === native.busy;
      throw isBusy ? alreadyRunning(path, error) : notWritable(path, error);
    }

    let isKept = false;
    try {
      if (native === undefined && !flock(path, fd)) return undefined;
      // The previous holder may have deleted the file after we opened it. A lock on that file would exclude nobody.
      const current = statSync(file, { bigint: true, throwIfNoEntry: false });
      isKept = current?.ino === fstatSync(fd, { bigint: true }).ino;
      if (isKept) return fd;
    } finally {
      if (!isKept) closeSync(fd);
    }
  }
}

/**
 * Node has no flock(2). The lock belongs to the open file that flock(1) inherits, so it stays ours after that program
 * exits.
 */
function flock(path: string, fd: number): boolean {
  const { status, signal, stderr, error } = spawnSync("flock", ["-x", "-n", "3"], {
    stdio: ["ignore", "ignore", "pipe", fd],
    // Not the caller's PATH: every process of this machine has to find the same program.
    env: { PATH: "/usr/bin:/bin:/usr/local/bin:/run/current-system/sw/bin" },
    encoding: "utf8",
  });
  if (status === 0) return true;
  if ((error as NodeJS.ErrnoException | undefined)?.code === "ENOENT") return false;
  // Ctrl-C reaches flock too. Callers that wait then see their own abort signal.
  if (signal === "SIGINT" || (status === 1 && stderr === "")) throw alreadyRunning(path);
  throw unavailable(path, error?.message ?? (stderr.trim() || `flock ended with ${signal ?? status}`));
}

function isLockedBySqlite(file: string): boolean {
  if (process.platform !== "linux") return false;
  try {
    // Device numbers in this list differ from stat's on btrfs and overlayfs.
    const entry = new RegExp(`POSIX .* WRITE .*:${statSync(file, { bigint: true }).ino} ${SQLITE_LOCK_OFFSET} `);
    return entry.test(readFileSync("/proc/locks", "latin1"));
  } catch {
    return false;
  }
}

function removeQuietly(files: readonly string[]): void {
  for (const file of files) {
    try {
      rmSync(file, { force: true });
    } catch {
      // A leftover lock file blocks nobody.
    }
  }
}

function unavailable(path: string, reason: string): FatalError {
  return new FatalError(
    "LOCK_UNAVAILABLE",
    `Can't lock ${path}: ${reason}. Nothing was sent. ` +
      "Install flock (package util-linux), and keep the state folder on a local disk.",
    { details: { path } },
  );
}
