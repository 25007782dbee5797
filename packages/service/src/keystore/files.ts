import { randomBytes } from "node:crypto";
import { type FileHandle, link, open, rename, unlink } from "node:fs/promises";
import { dirname, join } from "node:path";
import { FatalError } from "@quorate/core";

async function syncDirectory(path: string): Promise<void> {
  // Windows cannot open directories; there the rename is durable by itself or not at all.
  if (process.platform === "win32") return;
  const handle = await open(path, "r");
  try {
    await handle.sync();
  } finally {
    await handle.close();
  }
}

/** Writes a file beside its place and lets `place` put it there: whole and durable, or not at all. */
async function writeBeside(
  path: string,
  content: string,
  place: (temporary: string, path: string) => Promise<void>,
): Promise<void> {
  const directory = dirname(path);
  const temporary = join(directory, `.${randomBytes(8).toString("hex")}.tmp`);
  let handle: FileHandle | undefined;
  try {
    handle = await open(temporary, "wx", 0o600);
    await handle.writeFile(content);
    await handle.sync();
    await handle.close();
    handle = undefined;
    await place(temporary, path);
    await syncDirectory(directory);
  } finally {
    await handle?.close();
    await unlink(temporary).catch(() => {});
  }
}

/**
 * Writes a file that only its owner may read, in place of what is there: after a crash the old text or the new one is there.
 *
 * @param path Target.
 * @param content Text.
 */
export function replaceSecretFile(path: string, content: string): Promise<void> {
  return writeBeside(path, content, rename);
}

/**
 * Writes a new file that only its owner may read: complete and durable, or not there. Never replaces a file.
 *
 * @param path Target.
 * @param content Text.
 * @throws `FILE_EXISTS`.
 */
export async function writeSecretFile(path: string, content: string): Promise<void> {
  try {
    // A link fails where a rename would replace.
    await writeBeside(path, content, link);
  } catch (error) {
    if ((error as { code?: string }).code === "EEXIST")
      throw new FatalError(
        "FILE_EXISTS",
        `${path} already exists, so it wasn't replaced. Choose another name, or move it away.`,
        {
          cause: error,
          details: { path },
        },
      );
    throw error;
  }
}
