import { createHash } from "node:crypto";
import { createReadStream } from "node:fs";
import { chmod, copyFile, mkdir, open, readdir, readFile, rename, rm, rmdir, stat, writeFile } from "node:fs/promises";
import { basename, dirname, join, posix, resolve } from "node:path";
import { backup, DatabaseSync } from "node:sqlite";
import { FatalError } from "@quorate/core";
import { syncDirectory } from "@quorate/core/internal/node";
import { lockState } from "./open.ts";

/** A backup's contents, stored in it as `backup.json`. */
export type BackupManifest = {
  readonly version: 1;
  /** ISO time. */
  readonly createdAt: string;
  /** SHA-256 of each file, by path relative to the directory. */
  readonly files: Readonly<Record<string, string>>;
};

const manifestName = "backup.json";
/** Runtime files that aren't part of the state. */
const transient = /\.(lock|tmp)$|\.lock-journal$/;
/** SQLite's auxiliary files for an open database. */
const companion = /-(wal|shm|journal)$/;

async function listFiles(directory: string, prefix = ""): Promise<string[]> {
  const entries = await readdir(join(directory, prefix), { withFileTypes: true });
  const names = new Set(entries.map(({ name }) => name));
  const isState = (name: string): boolean =>
    !transient.test(name) && !(companion.test(name) && names.has(name.replace(companion, "")));
  const lists = await Promise.all(
    entries.map(async (entry) => {
      // The same on every system, so that a backup can be restored on another.
      const path = posix.join(prefix, entry.name);
      if (entry.isDirectory()) return await listFiles(directory, path);
      return entry.isFile() && isState(entry.name) ? [path] : [];
    }),
  );
  return lists.flat().sort();
}

async function sha256(file: string): Promise<string> {
  const hash = createHash("sha256");
  for await (const chunk of createReadStream(file)) hash.update(chunk as Buffer);
  return hash.digest("hex");
}

/** Detects a database by its header, since file names vary, and a plain copy of a live database would be corrupt. */
async function isDatabase(path: string): Promise<boolean> {
  const handle = await open(path, "r");
  try {
    const { buffer, bytesRead } = await handle.read(Buffer.alloc(16), 0, 16, 0);
    return buffer.toString("latin1", 0, bytesRead) === "SQLite format 3\0";
  } finally {
    await handle.close();
  }
}

/**
 * Syncs a copy, and gives it the owner's permissions of the original. Windows only syncs a file that's open for
 * writing.
 */
async function finishCopy(original: string, copy: string): Promise<void> {
  await chmod(copy, 0o600);
  const handle = await open(copy, "r+");
  try {
    await handle.chmod((await stat(original)).mode & 0o700);
    await handle.sync();
  } finally {
    await handle.close();
  }
}

/** Locks every database in a directory while `work` runs. */
async function locked<R>(directory: string, work: () => Promise<R>): Promise<R> {
  const locks: DatabaseSync[] = [];
  try {
    for (const file of await listFiles(directory)) {
      const path = join(directory, file);
      if (await isDatabase(path)) locks.push(lockState(path));
    }
    return await work();
  } finally {
    for (const lock of locks) lock.close();
  }
}

/**
 * Backs up a stopped service's state directory. Databases go through SQLite's backup API, which includes the
 * write-ahead log. Other files are copied with their mode.
 *
 * @param target A new directory, which is created atomically.
 * @throws `ALREADY_RUNNING` while a process uses a database in it; `FILE_EXISTS`; `STATE_MISSING`.
 */
export async function backupState(directory: string, target: string): Promise<BackupManifest> {
  await assertDirectory(directory);
  return await buildAtomically(
    target,
    async (temporary) =>
      await locked(directory, async () => {
        const files: Record<string, string> = {};
        for (const file of await listFiles(directory)) {
          const to = join(temporary, file);
          await mkdir(dirname(to), { recursive: true, mode: 0o700 });
          if (await isDatabase(join(directory, file))) await copyDatabase(join(directory, file), to);
          else await copyFile(join(directory, file), to);
          await finishCopy(join(directory, file), to);
          files[file] = await sha256(to);
        }
        const manifest: BackupManifest = { version: 1, createdAt: new Date().toISOString(), files };
        await writeFile(join(temporary, manifestName), `${JSON.stringify(manifest, null, 2)}\n`, { mode: 0o600 });
        return manifest;
      }),
  );
}

async function copyDatabase(from: string, to: string): Promise<void> {
  const source = new DatabaseSync(from);
  try {
    await backup(source, to);
  } finally {
    source.close();
  }
  const copy = new DatabaseSync(to);
  try {
    const { integrity_check: verdict } = copy.prepare("PRAGMA integrity_check").get() ?? {};
    if (verdict !== "ok")
      throw new FatalError("STATE_CORRUPT", `${from} is damaged (${String(verdict)}). Use an earlier backup.`, {
        details: { file: from },
      });
    // Leave a single file without a WAL.
    copy.exec("PRAGMA journal_mode = DELETE");
  } finally {
    copy.close();
  }
}

/**
 * Restores a backup. The outbox catches up from the chain. Votes recorded after the backup are missing, so a service
 * must read the chain before acting on jobs that were open at the time.
 *
 * @param source A directory from {@link backupState}.
 * @param directory Must be missing or empty.
 * @throws `BACKUP_INVALID` when a file is missing, damaged or unexpected; `FILE_EXISTS`; `STATE_MISSING`.
 */
export async function restoreState(source: string, directory: string): Promise<BackupManifest> {
  await assertDirectory(source);
  const manifest = await readManifest(source);
  const found = (await listFiles(source)).filter((file) => file !== manifestName);
  const unexpected = found.find((file) => manifest.files[file] === undefined);
  if (unexpected !== undefined) throw invalid(source, `${unexpected} is not part of it`);
  return await buildAtomically(directory, async (temporary) => {
    for (const [file, hash] of Object.entries(manifest.files)) {
      if (!found.includes(file)) throw invalid(source, `${file} is missing`);
      const to = join(temporary, file);
      await mkdir(dirname(to), { recursive: true, mode: 0o700 });
      await copyFile(join(source, file), to);
      await finishCopy(join(source, file), to);
      if ((await sha256(to)) !== hash) throw invalid(source, `${file} is damaged`);
    }
    return manifest;
  });
}

async function readManifest(source: string): Promise<BackupManifest> {
  let manifest: BackupManifest;
  try {
    manifest = JSON.parse(await readFile(join(source, manifestName), "utf8")) as BackupManifest;
  } catch (error) {
    throw invalid(source, `${manifestName} cannot be read`, error);
  }
  if (manifest.version !== 1 || typeof manifest.files !== "object" || manifest.files === null)
    throw invalid(source, `${manifestName} is of another version`);
  return manifest;
}

/** Builds a directory under a temporary name, and renames it when it's complete. */
async function buildAtomically<R>(target: string, build: (temporary: string) => Promise<R>): Promise<R> {
  const place = resolve(target);
  const existing = await readdir(place).catch((error: { code?: string }) => {
    if (error.code === "ENOENT") return [];
    throw error;
  });
  if (existing.length > 0)
    throw new FatalError(
      "FILE_EXISTS",
      `${place} isn't empty, so it wasn't replaced. Choose another place, or move it away.`,
      { details: { path: place } },
    );
  const temporary = join(dirname(place), `.${basename(place)}.${process.pid}.tmp`);
  await rm(temporary, { recursive: true, force: true });
  await mkdir(temporary, { recursive: true, mode: 0o700 });
  try {
    const result = await build(temporary);
    // Windows can't rename over an empty directory. If it's no longer empty, the rename says so.
    if (process.platform === "win32") await rmdir(place).catch(() => {});
    await rename(temporary, place);
    await syncDirectory(dirname(place));
    return result;
  } finally {
    await rm(temporary, { recursive: true, force: true });
  }
}

async function assertDirectory(path: string): Promise<void> {
  const found = await stat(path).catch(() => undefined);
  if (found?.isDirectory() !== true)
    throw new FatalError("STATE_MISSING", `There is no directory ${path}. Check the path.`, { details: { path } });
}

function invalid(source: string, what: string, cause?: unknown): FatalError {
  return new FatalError("BACKUP_INVALID", `${source} isn't a complete backup: ${what}. Use another one.`, {
    cause,
    details: { path: source },
  });
}
